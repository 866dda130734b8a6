#!/usr/bin/env bash
# Hosts at rest: three hosts, a checkpoint of 100 KiB, then no call for 60 s; what they use in the 30 s after that. The hosts write nothing but their logs
# meanwhile, and nobody asks them anything: all is read from /proc.
# usage: tools/Checkpoint.Trials/rest.sh [--against REVISION] [--rounds N] [--threads]     (1 round; 2 minutes for each build and round)
# --against: another revision of this repository as well, by turns, and this build's figures divided by the other's.
# --threads: also the processor time of each thread of the first host, summed by name.
# Everything it writes is in .run/rest and, for other revisions, .build/revisions. Ports 4731 to 4733.
against=""
if [ "${1:-}" = --against ]; then
  against=${2:?rest.sh: --against needs a revision}
  shift 2
fi
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh

rounds=1 threads=0
read_options rounds threads "$@"

# ROOT NAME: hosts that hold something
start_filled() {
  local root=$1 place=$run/$2 i
  start_hosts "$1" "$2"
  head -c 102400 /dev/zero >"$place/content"
  for i in 1 2 3; do
    "$root/checkpoint" --socket "$place/.run/node$i/checkpoint.sock" put safCkpt=rest "section$i" --file "$place/content" >/dev/null
  done
}

# PID: each thread's name and its processor time in ns
thread_times() {
  local task
  for task in "/proc/$1"/task/*; do
    echo "$(awk '/ctxt/ { n += $2 } END { print n }' "$task/status") $(cut -d' ' -f1 "$task/schedstat") ${task##*/} $(<"$task/comm")"
  done
}

# ROOT NAME ROUND: adds a line for each host to $run/figures: build, round, host, % of a core, switches a second, MiB resident and private
measure() {
  local place=$run/$2 before=() i
  start_filled "$1" "$2"
  sleep 60
  thread_times "${pids[0]}" >"$place/threads-before"
  for i in 0 1 2; do before+=("$(usage "${pids[i]}")"); done
  sleep 30
  for i in 0 1 2; do
    echo "$2 $3 node$((i + 1)) ${before[i]} $(usage "${pids[i]}")" | awk '{
      printf "%-12s %5d %-5s %7.2f %10.0f %9.1f %8.1f\n", $1, $2, $3, ($8 - $4) / 30, ($9 - $5) / 30, $10 / 1024, $11 / 1024 }'
  done | tee -a "$run/figures"
  thread_times "${pids[0]}" >"$place/threads-after"
  [ "$threads" = 0 ] || awk '
    NR == FNR { switches[$3] = $1; time[$3] = $2; next }
    { id = $3; s = $1 - switches[id]; t = $2 - time[id]; $1 = $2 = $3 = ""; n[$0]++; sums[$0] += s; times[$0] += t }
    END { for (name in n) printf "  %7.3f %% %7.1f switches/s %3d %s\n", times[name] / 3e8, sums[name] / 30, n[name], name }' \
    "$place/threads-before" "$place/threads-after" | sort -rn | head -n 20
  stop_hosts
}

rm -rf "$run"
mkdir -p "$run"
trap stop_hosts EXIT
build_host .
./checkpoint --help >/dev/null
if [ -n "$against" ]; then
  build_revision "$against"
  "$other/checkpoint" --help >/dev/null
fi

echo "build        round host  % a core switches/s  resident  private (MiB)"
for ((round = 1; round <= rounds; round++)); do
  measure "$PWD" this "$round"
  [ -z "$against" ] || measure "$PWD/$other" "$commit" "$round"
done
awk -v rounds="$rounds" '
  { cpu[$1] += $4 / rounds; switches[$1] += $5 / rounds; resident[$1] += $6 / rounds / 3; private[$1] += $7 / rounds / 3 }
  function line(name, a, b, c, d) { printf "%-12s %5s %-5s %7.2f %10.2f %9.2f %8.2f\n", name, "", "", a, b, c, d }
  END {
    print "CPU and switches of three hosts, memory of one:"
    for (name in cpu) line(name, cpu[name], switches[name], resident[name], private[name])
    for (name in cpu) if (name != "this")
      line("this / other", cpu["this"] / cpu[name], switches["this"] / switches[name], resident["this"] / resident[name], private["this"] / private[name])
  }' "$run/figures"
