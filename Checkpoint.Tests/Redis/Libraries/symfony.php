<?php
// Symfony's Lock, and its cache with tags.
use Symfony\Component\Cache\Adapter\RedisAdapter;
use Symfony\Component\Cache\Adapter\RedisTagAwareAdapter;
use Symfony\Component\Lock\Key;
use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\RedisStore;

require 'Symfony/Component/Cache/autoload.php';
require 'Symfony/Component/Lock/autoload.php';

[, $password, $port] = $argv;
$connect = fn () => RedisAdapter::createConnection("redis://$password@127.0.0.1:$port");
$check = fn (bool $holds, string $what) => $holds || throw new RuntimeException($what);
$tagged = fn (string $tag, string $value) => fn ($item) => [$item->tag($tag), $value][1];

$key = new Key('invoice');
$check((new LockFactory(new RedisStore($connect())))->createLockFromKey($key, 900, false)->acquire(), 'the lock was not taken');
$cache = new RedisTagAwareAdapter($connect(), 'symfony');
$cache->get('pear', $tagged('fruit', 'old'));
$cache->get('leek', $tagged('vegetable', 'old'));
echo "ready\n";
fgets(STDIN);

$locks = new LockFactory(new RedisStore($connect()));
$check(!$locks->createLock('invoice')->acquire(), 'the lock was taken twice');
$locks->createLockFromKey($key, 900, false)->release();
$check($locks->createLock('invoice')->acquireRead(), 'the lock was not released');
$cache = new RedisTagAwareAdapter($connect(), 'symfony');
$check($cache->invalidateTags(['fruit']), 'the tag was not invalidated');
$check($cache->get('pear', $tagged('fruit', 'new')) === 'new', 'an invalidated item was kept');
$check($cache->get('leek', $tagged('vegetable', 'new')) === 'old', 'an item was lost');

// More items than a transaction could have before host protocol 7. The library throws nothing if the host refuses.
$names = array_map(fn (int $number) => "item$number", range(1, 11000));
foreach ($cache->getItems($names) as $item) {
    $cache->saveDeferred($item->set('old')->tag('many'));
}
$check($cache->commit() && $cache->hasItem('item11000'), 'the items were not saved');
$cache->invalidateTags(['many']);
$check(!array_filter(iterator_to_array($cache->getItems($names)), fn ($item) => $item->isHit()), 'an item of a large tag was kept');
$check($cache->clear() && !$cache->hasItem('leek'), 'the cache was not cleared');
echo "done\n";
