<?php
// The lock of answer.py.
require __DIR__ . '/../../hostkit.php';

serve(fn(array $init): callable => fn(string $name): array => ['release' => fn(): mixed => json_decode($name), 'extend' => fn(): mixed => json_decode($name)]);
