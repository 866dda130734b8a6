#!/bin/sh
# Moves 5,000 due jobs of Laravel 8, which has no migration_batch_size, to their queue. Repeat it until it prints 0.
# usage: laravel-due.sh QUEUE [OPTION...]     the queue's key, such as queues:default, and the options of redis-cli
queue=$1
shift
exec redis-cli "$@" eval "
  local due = redis.call('zrangebyscore', KEYS[1], '-inf', redis.call('time')[1], 'limit', 0, 5000)
  if #due > 0 then
    redis.call('rpush', KEYS[2], unpack(due))
    redis.call('zrem', KEYS[1], unpack(due))
  end
  return #due" 2 "$queue:delayed" "$queue"
