#!/usr/bin/env bash
# A busy machine: three hosts, a program at each that writes all the time, and busy loops of normal priority beside them. No host may be left out for being held up.
# usage: tools/Checkpoint.Trials/endure.sh [--minutes N] [--loops N]     (60 minutes, 2 loops)
# Prints each minute the longest time without an acknowledged write at each node, and for how long the machine let an idle process wait when that was above a second. Exit
# code 0 when every host still runs and every call was OK. Everything it writes is in .run/endure.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh

minutes=60 loops=2
read_options "minutes loops" "" "$@"
build_all Restarts/writer.c Restarts/stops.c

others=() inputs=() beside=()
end() {
  # The loops first: they hold the others' inputs open. The writers look once more at what was acknowledged, so they end before the hosts.
  [ ${#others[@]} -eq 0 ] || kill "${others[@]}" 2>/dev/null || true
  for input in "${inputs[@]}"; do exec {input}>&-; done
  [ ${#beside[@]} -eq 0 ] || wait "${beside[@]}" || true
  stop_hosts
}
trap end EXIT

# NAME PROGRAM ARGUMENT...: runs until this script closes its input
start_beside() {
  local name=$1 input
  shift
  mkfifo "$run/$name.in"
  "$@" <"$run/$name.in" >"$run/$name.log" 2>&1 &
  beside+=($!)
  exec {input}>"$run/$name.in"
  inputs+=("$input")
}

start_hosts "$PWD" hosts
hosts=("${pids[@]}")
for i in 1 2 3; do
  CHECKPOINT_SOCKET=$run/hosts/.run/node$i/checkpoint.sock start_beside "writer$i" "$run/programs/writer" "safCkpt=endure$i"
done
start_beside stops "$run/programs/stops"
for ((i = 0; i < loops; i++)); do
  (while :; do :; done) &
  others+=($!)
done

ended=0
for ((minute = 1; minute <= minutes && ended == 0; minute++)); do
  sleep 60
  for i in 0 1 2; do echo gap >&"${inputs[i]}"; done
  sleep 1
  line="minute $minute, load $(cut -d' ' -f1 /proc/loadavg):"
  for i in 1 2 3; do
    line+=" $(grep '^gap' "$run/writer$i.log" | tail -1 | awk '{ printf "%.2f s (%d writes)", $2, $3 }')"
    kill -0 "${hosts[i - 1]}" 2>/dev/null || { ended=1; line+=" node$i HAS ENDED"; }
  done
  echo "$line"
done
wrong=$(cat "$run"/writer?.log | grep -c '^error\|^lost' || true)
echo "$((minute - 1)) minutes, $loops loops: $([ "$ended" = 0 ] && echo "no host was left out" || echo "a host has ended; see $run/hosts/node?.log"); calls that were not OK:" \
  "$wrong; times that the machine stopped for more than a second: $(grep -c . "$run/stops.log" || true)"
[ "$ended" = 0 ] && [ "$wrong" = 0 ]
