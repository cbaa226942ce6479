<?php

namespace App;

use Illuminate\Support\Facades\Cache;
use Illuminate\Support\Facades\DB;
use Symfony\Component\Lock\LockFactory;

class Locks
{
    public function right(LockFactory $factory): void
    {
        $lock = $factory->createLock('pdf-creation');
        if (!$lock->acquire()) {
            return;
        }
        try {
            $this->work();
        } finally {
            $lock->release();
        }
    }

    public function careless(LockFactory $factory): void
    {
        $lock = $factory->createLock('pdf-creation', 30);
        $lock->acquire();
        $this->work();
        $lock->release();
    }

    public function blocking(LockFactory $factory): void
    {
        $lock = $factory->createLock('pdf-creation', 30);
        $lock->acquire(true);
        $this->work();
    }

    public function laravel(): void
    {
        $lock = Cache::lock('podcast', 10);
        if ($lock->get()) {
            $this->work();
            $lock->release();
        }
        Cache::lock('forever')->get(function () {
            $this->work();
        });
    }

    public function pay(): void
    {
        DB::transaction(function () {
            Cache::lock('pay', 10)->block(5, function () {
                $this->work();
            });
        });
    }

    public function byHand(\Redis $redis, string $token): void
    {
        // $redis->set('lock:comment', 1, ['nx']);
        if ($redis->set('lock:job', $token, ['nx', 'ex' => 30])) {
            $this->work();
            $redis->del('lock:job');
        }
    }

    public function cache(\Redis $redis, string $value): void
    {
        $redis->set('user', $value, ['nx']);
    }

    public function schedule(Schedule $schedule): void
    {
        $schedule->command('report')->daily()->onOneServer();
    }

    // For administrators: it does not ask for the owner on purpose.
    public function forceRelease(\Redis $redis): void
    {
        $redis->del($this->name);
    }

    public function acquire(\Redis $redis): bool
    {
        return $redis->set($this->name, $this->owner, 'EX', $this->seconds, 'NX');
    }
}
