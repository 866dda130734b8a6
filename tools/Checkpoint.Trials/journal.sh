#!/usr/bin/env bash
# The journal's server is away: three hosts whose journal is PostgreSQL, a program at each that writes all the time and opens and closes its checkpoint. For N seconds the
# server is stopped. Writes and reads have to go on as before; what needs the journal (create, unlink, retention) is asked for meanwhile, has to wait, and to be done when the
# server is back.
# usage: tools/Checkpoint.Trials/journal.sh [--seconds N] [--hang]     (60 seconds)
# --hang: the server does not end, it stands still.
# Prints the longest time without an acknowledged write at each node, before, meanwhile and afterwards; exit code 0 when nothing was wrong. Everything it writes is in .run/journal.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh

seconds=60 hang=0
read_options seconds hang "$@"
. tools/Checkpoint.Trials/postgresql.sh
build_all Restarts/writer.c
checkpoint() { CHECKPOINT_SOCKET=$run/hosts/.run/node$1/checkpoint.sock ./checkpoint "${@:2}"; }
./checkpoint --version >/dev/null # Built before anything is measured.

inputs=() writers=()
end_writers() {
  local input
  for input in "${inputs[@]}"; do exec {input}>&-; done
  inputs=()
  [ ${#writers[@]} -eq 0 ] || wait "${writers[@]}" || true
  writers=()
}
end() {
  end_writers
  stop_postgresql
  stop_hosts
}
trap end EXIT

faults=0
fault() { echo "WRONG: $*"; faults=$((faults + 1)); }

# ORDER: to the server, which would hold the writers' inputs open if it had them.
journal_server() (
  local input
  for input in "${inputs[@]}"; do exec {input}>&-; done
  exec tools/Checkpoint.Trials/postgresql.sh "$1" "$journal" >>"$run/postgresql.log"
)

# PHASE: what the writers say since the last call
gaps() {
  local i line="$1:"
  for i in 0 1 2; do echo gap >&"${inputs[i]}"; done
  for i in 1 2 3; do
    until [ "$(grep -c '^gap' "$run/writer$i.log")" -gt "$asked" ]; do sleep 0.1; done
    line+=" node$i $(grep '^gap' "$run/writer$i.log" | tail -1 | awk '{ printf "%.2f s (%d writes)", $2, $3 }')"
    grep '^gap' "$run/writer$i.log" | tail -1 | awk '{ exit !($2 > 0.5 || $3 == 0) }' && fault "node$i did not write on"
  done
  asked=$((asked + 1))
  echo "$line"
}

# NAME ARGUMENT...: a command that needs the journal, at the next host; its time and exit code go to $run/NAME
asks=() place=0
ask() {
  local name=$1 at=$((place++ % 3 + 1))
  shift
  (
    since=$EPOCHREALTIME code=0
    checkpoint "$at" "$@" --timeout $((seconds + 60))s >"$run/$name.log" 2>&1 || code=$?
    awk -v code="$code" -v since="$since" -v until="$EPOCHREALTIME" 'BEGIN { printf "%d %.1f\n", code, until - since }' >"$run/$name"
  ) &
  asks+=("$name" $!)
}

start_postgresql
settings=(--set=checkpoint.journal.kind=postgresql --set=checkpoint.journal.file= "--set=checkpoint.journal.connection-string=\"Host=$journal;Username=ckpt;Database=postgres\"")
start_hosts "$PWD" hosts
for i in 1 2 3; do
  mkfifo "$run/writer$i.in"
  CHECKPOINT_SOCKET=$run/hosts/.run/node$i/checkpoint.sock "$run/programs/writer" "safCkpt=writer$i" <"$run/writer$i.in" >"$run/writer$i.log" 2>&1 &
  writers+=($!)
  exec {input}>"$run/writer$i.in"
  inputs+=("$input")
done
for i in 1 2 3; do until grep -q '^writes' "$run/writer$i.log"; do sleep 0.1; done; done
checkpoint 1 put safCkpt=old key --text old
asked=0
sleep 5
gaps "before"

[ "$hang" = 0 ] && order=stop back=start || order=hang back=continue
journal_server "$order"
since=$SECONDS
echo "the journal's server is away ($order)"
ask create put safCkpt=new key --text new
ask unlink unlink safCkpt=old
ask retention retention safCkpt=writer1 2h
while [ $((SECONDS - since)) -lt "$seconds" ]; do
  sleep 10
  gaps "after $((SECONDS - since)) s"
done
for name in create unlink retention; do [ ! -e "$run/$name" ] || fault "$name did not wait: exit code and seconds $(cat "$run/$name")"; done
journal_server "$back"
away=$((SECONDS - since))
echo "the server is back after $away s"

for ((i = 0; i < ${#asks[@]}; i += 2)); do
  wait "${asks[i + 1]}"
  read -r code took <"$run/${asks[i]}"
  echo "${asks[i]}: exit code $code after $took s"
  [ "$code" = 0 ] || fault "${asks[i]}: $(tail -1 "$run/${asks[i]}.log")"
done
sleep 5
gaps "afterwards"
[ "$(checkpoint 3 get safCkpt=new key)" = new ] || fault "what was created meanwhile is not there"
! checkpoint 2 get safCkpt=old key >/dev/null 2>&1 || fault "what was unlinked meanwhile is there"
end_writers
errors=$(cat "$run"/writer?.log | grep -c '^error \(write\|read\)\|^lost' || true)
[ "$errors" = 0 ] || fault "$errors writes or reads of the programs: $(grep -h '^error \(write\|read\)\|^lost' "$run"/writer?.log | head -3)"
for i in 0 1 2; do kill -0 "${pids[i]}" 2>/dev/null || fault "node$((i + 1)) has ended"; done
echo "away for $away s: $faults faults; opens and closes of the programs that were not OK: $(cat "$run"/writer?.log | grep -c '^error \(open\|close\)' || true)"
[ "$faults" = 0 ]
