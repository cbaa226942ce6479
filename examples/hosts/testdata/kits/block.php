<?php
// A block that does what the name of the lock says.
require __DIR__ . '/../../hostkit_block.php';

serve_block(fn() => function (string $name, callable $work): void {
    if ($name === 'raises-busy') throw new RangeException();
    if ($name === 'fails') throw new Exception();
    if ($name !== 'skips') $work();
    if ($name === 'raises-lost') throw new RangeException();
}, RangeException::class);
