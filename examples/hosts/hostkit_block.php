<?php
// A host for a lock that runs work inside itself, or that waits. It needs PHP 8.1.
//
//   serve_block(function (array $init): callable {
//       $locks = new Locks($init['nodes'][0], $init['password'], $init['ttl_ms']);
//       return fn(string $name, callable $work) => $locks->withLock($name, $work);
//   }, LockBusy::class);
//
// Call the lock as your program does. $work() returns when chaos wants the release. If the lock returns without
// calling it, or throws one of the named exceptions, it was busy.
declare(strict_types=1);

require_once __DIR__ . '/hostkit.php';

/** Runs the host. $more is as for serve. */
function serve_block(callable $open, string|array ...$more): void
{
    ini_set('display_errors', 'stderr'); // standard output belongs to chaos
    serve(function (array $init) use ($open): callable {
        $run = $open($init);
        return fn(string $name): ?array => hostkit_enter($run, $name);
    }, ['block' => true], ...$more);
}

function hostkit_enter(callable $run, string $name): ?array
{
    $block = new Fiber($run);
    $block->start($name, fn() => Fiber::suspend());
    return $block->isTerminated() ? null : ['release' => $block->resume(...)];
}
