<?php
// PHP's sessions with locking. It prints through STDOUT, because no session starts after an echo.
[, $password, $port] = $argv;
set_error_handler(fn ($level, $message) => throw new ErrorException($message));
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', "tcp://127.0.0.1:$port?auth=$password");
ini_set('redis.session.locking_enabled', '1');
ini_set('redis.session.lock_expire', '900');

function visit(int $expected): void
{
    global $password, $port;
    $redis = new Redis();
    $redis->connect('127.0.0.1', (int) $port);
    $redis->auth($password);
    session_id('visitor');
    session_start();
    $visits = $_SESSION['visits'] = ($_SESSION['visits'] ?? 0) + 1;
    $wasLocked = $redis->exists('PHPREDIS_SESSION:visitor_LOCK');
    session_write_close();
    if ($visits !== $expected || !$wasLocked || $redis->exists('PHPREDIS_SESSION:visitor_LOCK')) {
        throw new RuntimeException("visit $expected counted $visits, or its lock was wrong");
    }
}

visit(1);
fwrite(STDOUT, "ready\n");
fgets(STDIN);
visit(2);
visit(3);
fwrite(STDOUT, "done\n");
