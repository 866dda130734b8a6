# shellcheck shell=bash
# Sourced by failover.sh for --fault journal-stop and journal-hang. A C program at each host writes, opens and closes all the time.
seconds=60
read_options seconds "" "$@"
need_positive seconds
interval=$((seconds < 10 ? seconds : 10))
. tools/Checkpoint.Trials/lib/postgresql.bash
prepare checkpointd checkpoint
build_c Restarts/writer.c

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
  kill_hosts
}
trap end EXIT

faults=0
wrong() { echo "WRONG: $*"; faults=$((faults + 1)); }

# ORDER: to the server, which would hold the writers' inputs open if it had them.
journal_server() (
  local input
  for input in "${inputs[@]}"; do exec {input}>&-; done
  exec bash tools/Checkpoint.Trials/lib/postgresql.bash "$1" "$journal" >>"$run/postgresql.log"
)

# NUMBER PATTERN COUNT: waits until that writer has printed so many such lines
await_writer() {
  until [ "$(grep -c "$2" "$run/writer$1.log")" -ge "$3" ]; do
    kill -0 "${writers[$1 - 1]}" 2>/dev/null || { echo "WRONG: the program at node$1 has ended; see $run/writer$1.log"; exit 1; }
    sleep 0.1
  done
}

# NUMBER: sets $gap and $writes to that writer's longest gap and its writes since the last call
take_gap() {
  local count
  count=$(grep -c '^gap' "$run/writer$1.log" || true)
  echo gap >&"${inputs[$1 - 1]}"
  await_writer "$1" '^gap' $((count + 1))
  read -r _ gap writes _ < <(grep '^gap' "$run/writer$1.log" | tail -1)
}

# PHASE: prints the gaps, and waits until each writer has got one more write acknowledged
gaps() {
  local i limit=$((SECONDS + 60)) line="$1:"
  for i in 1 2 3; do
    take_gap "$i"
    line+=" node$i $gap s ($writes writes)"
    while take_gap "$i" && [ "$writes" = 0 ]; do
      [ "$SECONDS" -lt "$limit" ] || { wrong "node$i acknowledges no write"; break; }
    done
  done
  echo "$line"
}

# NAME ARGUMENT...: a command that needs the journal, at the next host; its time and exit code go to $run/NAME
asks=() place=0
ask() {
  local name=$1 at=$((place++ % 3 + 1))
  shift
  (
    since=$EPOCHREALTIME code=0
    checkpoint_at "$at" "$@" --timeout $((seconds + 60))s >"$run/$name.log" 2>&1 || code=$?
    awk -v code="$code" -v since="$since" -v until="$EPOCHREALTIME" 'BEGIN { printf "%d %.1f\n", code, until - since }' >"$run/$name"
  ) &
  asks+=("$name" $!)
}

start_postgresql
settings=(--set=checkpoint.journal.kind=postgresql --set=checkpoint.journal.file= "--set=checkpoint.journal.connection-string=\"Host=$journal;Username=ckpt;Database=postgres\"")
start_hosts "$PWD" hosts
for i in 1 2 3; do
  mkfifo "$run/writer$i.in"
  : >"$run/writer$i.log"
  CHECKPOINT_SOCKET=$run/hosts/.run/node$i/checkpoint.sock "$run/programs/writer" "safCkpt=writer$i" <"$run/writer$i.in" >"$run/writer$i.log" 2>&1 &
  writers+=($!)
  exec {input}>"$run/writer$i.in"
  inputs+=("$input")
done
for i in 1 2 3; do await_writer "$i" '^writes' 1; done
checkpoint_at 1 put safCkpt=old key --text old
sleep $(((interval + 1) / 2))
gaps "before"

[ "$fault" = journal-stop ] && order=stop back=start || order=hang back=continue
journal_server "$order"
since=$SECONDS
echo "the journal's server is away ($order)"
ask create put safCkpt=new key --text new
ask unlink unlink safCkpt=old
ask retention retention safCkpt=writer1 2h
while [ $((SECONDS - since)) -lt "$seconds" ]; do
  sleep "$interval"
  gaps "after $((SECONDS - since)) s"
done
for name in create unlink retention; do [ ! -e "$run/$name" ] || wrong "$name did not wait: exit code and seconds $(cat "$run/$name")"; done
journal_server "$back"
away=$((SECONDS - since))
echo "the server is back after $away s"

for ((i = 0; i < ${#asks[@]}; i += 2)); do
  wait "${asks[i + 1]}"
  read -r code took <"$run/${asks[i]}"
  echo "${asks[i]}: exit code $code after $took s"
  [ "$code" = 0 ] || wrong "${asks[i]}: $(tail -1 "$run/${asks[i]}.log")"
done
sleep $(((interval + 1) / 2))
gaps "afterwards"
[ "$(checkpoint_at 3 get safCkpt=new key)" = new ] || wrong "what was created meanwhile is not there"
! checkpoint_at 2 get safCkpt=old key >/dev/null 2>&1 || wrong "what was unlinked meanwhile is there"
end_writers
errors=$(cat "$run"/writer?.log | grep -c '^error \(write\|read\)\|^lost' || true)
[ "$errors" = 0 ] || wrong "$errors writes or reads of the programs: $(grep -h '^error \(write\|read\)\|^lost' "$run"/writer?.log | head -3)"
for i in 0 1 2; do kill -0 "${pids[i]}" 2>/dev/null || wrong "node$((i + 1)) has ended"; done
echo "away for $away s: $faults faults; opens and closes of the programs that were not OK: $(cat "$run"/writer?.log | grep -c '^error \(open\|close\)' || true)"
[ "$faults" = 0 ]
