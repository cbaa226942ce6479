import Client from "ioredis";
import { createClient } from "redis";
import { Etcd3 } from "etcd3";
import Redlock from "redlock";

const redis = new Client();
const client = createClient();
const etcd = new Etcd3();
const redlock = new Redlock([redis], { retryCount: 10 });

export async function right(id: string) {
  await redlock.using([`order:${id}`], 5000, async (signal) => {
    await work();
    if (signal.aborted) throw signal.error;
  });
}

export async function acquire() {
  let lock = await redlock.acquire(["a"], 5000);
  try {
    await work();
    lock = await lock.extend(5000);
  } finally {
    await lock.release();
  }
}

export async function pay(prisma: PrismaClient) {
  await prisma.$transaction(async (tx) => {
    const lock = await redlock.acquire(["pay"], 5000);
    await work(tx);
    await lock.release();
  });
}

export async function byHand(token: string) {
  const taken = await redis.set("lock:job", token, "PX", 30000, "NX");
  if (!taken) return;
  try {
    await work();
  } finally {
    await redis.del("lock:job");
  }
}

export const lockForever = async (token: string): Promise<boolean> => {
  const taken = await client.set("job", token, { NX: true });
  return taken === "OK";
};

export async function lockCareless(token: string) {
  await client.set("job", token, { NX: true, PX: 1000 });
  await work();
}

export async function etcdLock() {
  await etcd.lock("my_resource").do(() => work());
}

// No lock: redlock.acquire(["comment"], 5000)
export async function cache(id: string, block: string) {
  await redis.set(`cache:${id}`, block, "EX", 60, "NX");
  const clock = "redlock.acquire(in a string)";
}

export async function rawLock() {
  const [got] = await redisPipeline([["SET", "nightly:lock", "1", "NX", "EX", 120]]);
  if (got === null) return;
  await work();
  await redisPipeline([["DEL", "nightly:lock"]]);
}

export async function told(id: string) {
  return await redisCommand(["SET", `told:${id}`, "1", "NX", "EX", 3600]);
}
