# shellcheck shell=bash disable=SC2034,SC2154 # It shares its variables with lib/common.bash.
# Sourced by measure.sh for the figure first-write.
rounds=7 host="" texts=host
read_options rounds "" "$@"
need_positive rounds
command -v checkpoint >/dev/null || usage_error "checkpoint is not on the PATH: ./pack.sh --install"
garnet=$(command -v garnet-server || true)
[ -z "$garnet" ] || need redis-tools redis-cli
port=$(free_ports 1)
prepare
build_c
gcc samples/c/hello.c -I "$native/include" -L "$native/build" -Wl,-rpath,"$native/build" -lSaCkpt -o "$run/hello"

has_written() {
  if [ "$1" = garnet ]; then
    [ "$(redis-cli -p "$port" set key value 2>&1)" = OK ]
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
  [ -z "$garnet" ] || measure garnet "$garnet" --bind 127.0.0.1 --port "$port"
done
if [ -z "$garnet" ]; then
  echo "serve $(median serve) ms; garnet-server is not on the PATH"
else
  awk -v ours="$(median serve)" -v garnet="$(median garnet)" 'BEGIN { printf "serve %d ms, Garnet %d ms: %.2f\n", ours, garnet, ours / garnet }'
fi
