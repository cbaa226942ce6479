<?php
// The lock of echo.py.
require __DIR__ . '/../../hostkit.php';

$entries = new SplStack();
serve(fn(array $init): callable => function (string $name, array $asked) use ($entries): ?array {
    if (count($entries) === 2) return null;
    $entries->push($name);
    return [
        'release' => fn(): string => $entries->pop(), 'extend' => fn(): bool => true,
        'owner' => "$asked[wait_ms] $asked[mode] $asked[ttl_ms]", 'since' => hrtime(true) + 100e9,
    ];
}, RangeException::class, ['wait' => true, 'permits' => 2]);
