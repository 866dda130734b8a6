#!/usr/bin/env bash
# The time from the start of a server to its first acknowledged write: `checkpoint serve` and Garnet, both as installed dotnet tools, by turns, each with an empty directory.
# usage: tools/Checkpoint.Trials/first-write.sh [--rounds N] [--host PATH]     (7 rounds; checkpoint, garnet-server and redis-cli on the PATH; port 16379)
#   --host PATH   another checkpointd than that of the tool
# Both clients are C programs that are tried every 20 ms. Prints the medians and their ratio.
# shellcheck source=tools/Checkpoint.Trials/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

rounds=7 host="" texts=host
read_options rounds "" "$@"
rm -rf "$run"
mkdir -p "$run"
"$native/build.sh"
gcc samples/c/hello.c -I "$native/include" -L "$native/build" -Wl,-rpath,"$native/build" -lSaCkpt -o "$run/hello"

has_written() {
  if [ "$1" = garnet ]; then
    [ "$(redis-cli -p 16379 set key value 2>&1)" = OK ]
  else
    [ -S "$run/home/.checkpoint/checkpoint.sock" ] && CHECKPOINT_SOCKET=$run/home/.checkpoint/checkpoint.sock "$run/hello" >/dev/null
  fi
}

measure() { # name, command
  local began server
  rm -rf "${run:?}/home"
  mkdir "$run/home"
  began=${EPOCHREALTIME/./}
  (cd "$run/home" && HOME=$PWD exec "${@:2}") >"$run/$1.log" 2>&1 &
  server=$!
  until has_written "$1"; do
    kill -0 "$server" || { cat "$run/$1.log"; exit 1; }
    sleep 0.02
  done
  echo $(((${EPOCHREALTIME/./} - began) / 1000)) >>"$run/$1.ms"
  kill "$server"
  wait "$server" || [ $? = 143 ]
}

median() { sort -n "$run/$1.ms" | sed -n "$(((rounds + 1) / 2))p"; }

for ((round = 0; round < rounds; round++)); do
  measure serve checkpoint serve ${host:+--host-program "$host"}
  measure garnet garnet-server --bind 127.0.0.1 --port 16379
done
awk -v ours="$(median serve)" -v garnet="$(median garnet)" 'BEGIN { printf "serve %d ms, Garnet %d ms: %.2f\n", ours, garnet, ours / garnet }'
