using Hangfire;
using Medallion.Threading.Redis;
using RedLockNet.SERedis;
using StackExchange.Redis;

namespace Shop;

public class Locks
{
    public async Task Right(RedLockFactory redlockFactory)
    {
        await using (var redLock = await redlockFactory.CreateLockAsync("right", TimeSpan.FromSeconds(30)))
        {
            if (redLock.IsAcquired)
            {
                Work();
            }
        }
    }

    public async Task Careless(RedLockFactory redlockFactory)
    {
        await using (var redLock = await redlockFactory.CreateLockAsync("careless", TimeSpan.FromSeconds(30)))
        {
            Work();
        }
    }

    public void Take(IDatabase db, RedisValue token)
    {
        if (!db.LockTake("take", token, TimeSpan.FromSeconds(30)))
        {
            return;
        }
        try
        {
            Work();
        }
        finally
        {
            db.LockRelease("take", token);
        }
    }

    public async Task<bool> LockByHand(IDatabase db, string token)
    {
        var taken = await db.StringSetAsync("lock:job", token, TimeSpan.FromSeconds(30), When.NotExists);
        if (taken)
        {
            Work();
            await db.KeyDeleteAsync("lock:job");
        }
        return taken;
    }

    public bool LockForever(IDatabase db, string token)
    {
        return db.StringSet("lock:forever", token, when: When.NotExists);
    }

    public async Task Distributed(IDatabase db)
    {
        var mutex = new RedisDistributedLock("MyLockName", db);
        await using (await mutex.AcquireAsync())
        {
            Work();
        }
    }

    public void Local(IDatabase db)
    {
        lock (this)
        {
            db.StringSet("cache", 1, null, When.NotExists);
        }
    }

    public async Task CloseDay(IDatabase db)
    {
        if (!await db.StringSetAsync("lock:close", Environment.MachineName, OneHour, When.NotExists))
        {
            return;
        }
        Work();
    }

    [DisableConcurrentExecution(600)]
    public void Nightly()
    {
        Work();
    }
}
