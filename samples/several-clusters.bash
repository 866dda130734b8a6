# Divides an application among three clusters on this machine (docs/RELAYS.md). It needs curl, redis-tools and nutcracker.
# Stop any other "checkpoint serve", and source this file in the root of the clone. "kill $(jobs -p)" ends what it has started.
# If a loop keeps waiting, the log of the command before it says why.

# Each of three clusters has one host here. In production, each has three machines.
checkpoint serve --data ~/a --port 14711 --redis >~/a.log 2>&1 &
checkpoint serve --data ~/b --port 15711 --redis >~/b.log 2>&1 &
checkpoint serve --data ~/c --port 16711 --redis >~/c.log 2>&1 &
for name in a b c; do
  until checkpoint status --socket ~/"$name"/node1/checkpoint.sock >/dev/null 2>&1; do sleep 1; done
done
a="127.0.0.1:14711;SecretFile=$HOME/a/secret"
b="127.0.0.1:15711;SecretFile=$HOME/b/secret"
c="127.0.0.1:16711;SecretFile=$HOME/c/secret"

# Accounts has three checkpoints, of which two begin in the same cluster.
dotnet build samples/Accounts
accounts() {
  exec dotnet samples/Accounts/bin/Debug/net11.0/Accounts.dll --port 8111 --seeds 8111 --urls http://127.0.0.1:8211 \
    --ConnectionStrings:checkpoint "$1" --ConnectionStrings:checkpoint-2 "$2" --ConnectionStrings:checkpoint-3 "$3"
}
accounts "$a" "$b" "$b" >~/accounts.log 2>&1 & bank=$!
curl -sf -w '\n' --retry 60 --retry-delay 1 --retry-connrefused -X PUT 'http://127.0.0.1:8211/[a-z]/1?amount=100'

# The third checkpoint moves to a cluster of its own, while the program is stopped.
kill "$bank"
wait "$bank"
checkpoint export ~/moved.export accounts-3 --host "$b" &&
  checkpoint import ~/moved.export --host "$c" &&
  checkpoint unlink accounts-3 --host "$b"
accounts "$a" "$b" "$c" >~/accounts.log 2>&1 & bank=$!
curl -sf -w '\n' --retry 60 --retry-delay 1 --retry-connrefused -X PUT 'http://127.0.0.1:8211/[a-z]/2?amount=50'

# nutcracker needs the user "default" to have the same password in all clusters.
for name in b c; do
  checkpoint users set ~/"$name"/redis-users default --password-stdin <~/a/redis-password
  cp ~/a/redis-password ~/"$name"
done
cat >~/nutcracker.yml <<END
keys:
  listen: 127.0.0.1:22121
  redis: true
  redis_auth: $(cat ~/a/redis-password)
  hash: murmur
  distribution: ketama
  hash_tag: "{}"
  auto_eject_hosts: false
  timeout: 15000
  servers:
    - 127.0.0.1:14725:1 a
    - 127.0.0.1:15725:1 b
    - 127.0.0.1:16725:1 c
END
/usr/sbin/nutcracker --conf-file ~/nutcracker.yml --stats-addr 127.0.0.1 --output ~/nutcracker.log &
REDISCLI_AUTH=$(cat ~/a/redis-password)
export REDISCLI_AUTH
until redis-cli -e -p 22121 mset one 1 two 2 three 3 four 4 five 5 six 6; do sleep 1; done

# A C program uses the cluster behind its socket. docs/GETTING-STARTED.md builds this one.
checkpoint relay "$b" --listen ~/b.sock >~/relay.log 2>&1 &
until checkpoint status --socket ~/b.sock >/dev/null 2>&1; do sleep 1; done
LD_LIBRARY_PATH=Checkpoint.Native/build/library CHECKPOINT_SOCKET=~/b.sock ~/hello-checkpoint
