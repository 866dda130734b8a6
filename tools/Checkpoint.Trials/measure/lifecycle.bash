# shellcheck shell=bash
# Sourced by measure.sh for the figure lifecycle.
rounds=3 seconds=20 warm=60 same=0 traced=50 texts=against
read_options "rounds seconds warm" same "$@"
need_positive rounds seconds
need "strace sqlite3" strace sqlite3
settle_seconds=$((warm < 10 ? warm : 10)) rest_seconds=$((seconds < 10 ? seconds : 10))
[ "$same" = 0 ] && kind=new || kind=same
settings=(--set=checkpoint.store.level=background)

# ROOT NAME COUNT BEGIN: medians and p99 of create, close, unlink and all three, in µs; lives a second
live() {
  CHECKPOINT_SOCKET=$run/$2/.run/node1/checkpoint.sock LD_LIBRARY_PATH=$1/Checkpoint.Native/build "$run/programs/lifecycle" "$3" "$4" "$kind"
}

# All hosts: ms of processor time, context switches
sums() {
  local pid
  for pid in "${pids[@]}"; do usage "$pid"; done | awk '{ ms += $1 * 10; switches += $2 } END { print ms, switches }'
}

rows() { sqlite3 -cmd ".timeout 10000" "$run/$1/.run/journal/journal.db" "SELECT sum(last) FROM (SELECT max(sequence_number) AS last FROM journal GROUP BY persistence_id)"; }

# ROOT NAME: for each life rows, transactions that write, writes to files, fsyncs, sends
trace() {
  local before tracer
  before=$(rows "$2")
  strace -f -qq -e trace=fcntl,pwrite64,fsync,fdatasync,sendto,sendmsg -o "$run/$2/calls" "${pids[@]/#/--attach=}" &
  tracer=$!
  until [ -s "$run/$2/calls" ]; do # Idle hosts send heartbeats.
    kill -0 "$tracer" 2>/dev/null || { echo "$trial.sh: strace cannot attach to the hosts; it may need root" >&2; exit 1; }
    sleep 0.1
  done
  live "$1" "$2" "$traced" traced >/dev/null || { kill "$tracer"; exit 1; }
  kill -INT "$tracer"
  wait "$tracer" || true
  # A writer to SQLite's log locks byte 120 of the file that its processes share, and unlocks it once.
  awk -v n="$traced" -v rows=$(($(rows "$2") - before)) '
    /resumed>/ { next } /fcntl.*F_UNLCK.*l_start=120,/ { writers++ } /pwrite64\(/ { writes++ } /f(data)?sync\(/ { syncs++ } /send(to|msg)\(/ { sends++ }
    END { print rows / n, writers / n, writes / n, syncs / n, sends / n }' "$run/$2/calls"
}

# ROOT NAME ROUND: adds a line to $run/figures
measure() {
  local before after times calls resting rested lives warmed rate
  start_hosts "$1" "$2"
  sleep "$settle_seconds"
  resting=$(sums)
  sleep "$rest_seconds"
  rested=$(sums)
  for ((warmed = SECONDS + warm, lives = 200; SECONDS < warmed; lives = 2 * rate + 1)); do
    rate=$(live "$1" "$2" "$lives" "warm$SECONDS-$RANDOM" | awk '{ print int($NF) }')
  done
  lives=$((lives * seconds / 2))
  before=$(sums)
  times=$(live "$1" "$2" "$lives" measured)
  after=$(sums)
  kill_hosts
  start_hosts "$1" "$2" # Hosts without a past: the rows of earlier lives would be taken away meanwhile.
  calls=$(trace "$1" "$2")
  echo "$2 $3 $before $after $times $calls $resting $rested" | awk -v n="$lives" -v rest="$rest_seconds" '{
    printf "%-9s %5d %7.1f %6d %6d %6d %6d %7.2f %8.0f %5.1f %5.1f %6.1f %6.2f %6.1f\n",
      $1, $2, $15, $7, $9, $11, $14, ($5 - $3) / n - ($23 - $21) / rest / $15, ($6 - $4) / n, $16, $17, $18, $19, $20 }' | tee -a "$run/figures"
  kill_hosts
}

prepare checkpointd
build_c measure/lifecycle.c
by_turns "                  lives  create  close unlink    all     CPU  context        trans- writes
build     round     /s  µs p50    p50    p50    p99      ms switches  rows actions to files fsyncs sends"
[ -z "$against" ] || for column in {3..14}; do
  for build in this "$commit"; do
    awk -v build="$build" -v column="$column" '$1 == build { print $column }' "$run/figures" | sort -n | sed -n "$(((rounds + 1) / 2))p"
  done | paste -s
done | awk '{ line = line sprintf(" %.3f", $2 == 0 ? 0 : $1 / $2) } END { print "this / other, in the same order:" line }'
