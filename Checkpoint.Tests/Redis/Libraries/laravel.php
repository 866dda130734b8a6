<?php
// Laravel's cache with tags, and its lock.
use Illuminate\Cache\RedisStore;
use Illuminate\Cache\Repository;
use Illuminate\Redis\RedisManager;

require 'Illuminate/Cache/autoload.php';
require 'Illuminate/Redis/autoload.php';

[, $password, $port] = $argv;
$settings = ['default' => ['host' => '127.0.0.1', 'port' => (int) $port, 'password' => $password, 'database' => 0]];
$connect = fn () => new Repository(new RedisStore(new RedisManager(null, 'phpredis', $settings), 'laravel'));
$check = fn (bool $holds, string $what) => $holds || throw new RuntimeException($what);

$cache = $connect();
$cache->tags(['people', 'artists'])->put('John', 'painter', 900);
$cache->tags(['people', 'authors'])->forever('Anne', 'poet');
$check($cache->lock('report', 900, 'me')->get(), 'the lock was not taken');
echo "ready\n";
fgets(STDIN);

$cache = $connect();
$cache->tags('authors')->flush();
$check($cache->tags(['people', 'authors'])->get('Anne') === null, 'a flushed item was kept');
$check($cache->tags(['people', 'artists'])->get('John') === 'painter', 'an item was lost');
$check(!$cache->lock('report', 900)->get() && $cache->restoreLock('report', 'me')->release(), 'the lock was lost');
echo "done\n";
