#!/usr/bin/env bash
# redis-cli, in both protocols and in its modes for bulk input and scanning.
set -euxo pipefail
cli=(redis-cli --no-auth-warning -u "redis://default:$1@127.0.0.1:$2")

[[ $("${cli[@]}" hset cli:hash field value) == 1 ]]
[[ $(seq -f 'SET cli:%g x' 1000 | "${cli[@]}" --pipe) == *'errors: 0, replies: 1000' ]]
echo ready
read -r

[[ $("${cli[@]}" -3 --json hgetall cli:hash) == '{"field":"value"}' ]]
[[ $("${cli[@]}" --scan --pattern 'cli:*' | wc -l) == 1001 ]]
[[ $("${cli[@]}" rpush cli:list {1..5000}) == 5000 ]]
[[ $("${cli[@]}" --bigkeys) == *'cli:list'*'has 5000 items'* ]]
echo 'done'
