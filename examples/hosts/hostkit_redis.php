<?php
declare(strict_types=1);

/** A small client for Redis, so that the example needs no extension. Use a real one for your lock. */
final class HostkitRedis
{
    public function __construct(private array $init)
    {
    }

    /** Runs a script that returns a number, over a new connection. */
    public function eval(string $script, string $key, string|int ...$arguments): int
    {
        $socket = @stream_socket_client("tcp://{$this->init['nodes'][0]}", $code, $reason, 1);
        if ($socket === false) {
            throw new RuntimeException($reason);
        }
        stream_set_timeout($socket, 0, (int) ($this->init['ttl_ms'] * 1000));
        if (isset($this->init['password'])) {
            self::ask($socket, 'AUTH', $this->init['password']);
        }
        return (int) self::ask($socket, 'EVAL', $script, 1, $key, ...$arguments);
    }

    /**
     * Sends a command whose reply is one line.
     * @param resource $socket
     */
    private static function ask($socket, string|int ...$command): string
    {
        $request = '*' . count($command) . "\r\n";
        foreach ($command as $word) {
            $request .= '$' . strlen((string) $word) . "\r\n$word\r\n";
        }
        @fwrite($socket, $request);
        $reply = (string) @fgets($socket);
        if (!preg_match('/^[+:](.*)\r\n$/', $reply, $parts)) {
            throw new RuntimeException($reply ?: 'the node did not answer');
        }
        return $parts[1];
    }
}
