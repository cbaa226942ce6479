<?php
// The lock of echo.py.
require __DIR__ . '/../../hostkit.php';

$entries = new ArrayObject(['' => 0, 'read' => 0]);
serve(fn(array $init): callable => function (string $name, array $asked) use ($entries): ?array {
    if ($entries[''] + $entries['read'] === 2) return null;
    $entries[$asked['mode']] += 1;
    return [
        'release' => fn(): bool => ($entries[$asked['mode']] -= 1) >= 0, 'extend' => fn(): bool => $asked['mode'] === 'read' && $entries[''] === 0,
        'owner' => "$asked[wait_ms] $asked[mode] $asked[ttl_ms]", 'since' => hrtime(true) + 100e9,
    ];
}, RangeException::class, ['wait' => true, 'permits' => 2]);
