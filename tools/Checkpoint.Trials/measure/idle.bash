# shellcheck shell=bash
# Sourced by measure.sh for the figure idle. Everything is read from /proc, so the hosts get no call.
rounds=1 warm=60 seconds=30 threads=0 texts=against
read_options "rounds warm seconds" threads "$@"
need_positive rounds seconds

# ROOT NAME: hosts that hold something
start_filled() {
  local place=$run/$2 command_line=$1/checkpoint i
  [ "$1" != "$PWD" ] || command_line=$programs/checkpoint
  start_hosts "$1" "$2"
  head -c 102400 /dev/zero >"$place/content"
  for i in 1 2 3; do
    "$command_line" --socket "$place/.run/node$i/checkpoint.sock" put safCkpt=rest "section$i" --file "$place/content" >/dev/null
  done
}

# ROOT NAME ROUND: adds a line for each host to $run/figures: build, round, host, % of a core, switches a second, MiB resident and private
measure() {
  local place=$run/$2 before=() i
  start_filled "$1" "$2"
  sleep "$warm"
  thread_times "${pids[0]}" >"$place/threads-before"
  for i in 0 1 2; do before+=("$(usage "${pids[i]}")"); done
  sleep "$seconds"
  for i in 0 1 2; do
    echo "$2 $3 node$((i + 1)) ${before[i]} $(usage "${pids[i]}")" | awk -v seconds="$seconds" '{
      printf "%-12s %5d %-5s %7.2f %10.0f %9.1f %8.1f\n", $1, $2, $3, ($8 - $4) / seconds, ($9 - $5) / seconds, $10 / 1024, $11 / 1024 }'
  done | tee -a "$run/figures"
  thread_times "${pids[0]}" >"$place/threads-after"
  [ "$threads" = 0 ] || awk -v seconds="$seconds" '
    NR == FNR { switches[$3] = $1; time[$3] = $2; next }
    { id = $3; s = $1 - switches[id]; t = $2 - time[id]; $1 = $2 = $3 = ""; n[$0]++; sums[$0] += s; times[$0] += t }
    END { for (name in n) printf "  %7.3f %% %7.1f switches/s %3d %s\n", times[name] / 1e7 / seconds, sums[name] / seconds, n[name], name }' \
    "$place/threads-before" "$place/threads-after" | sort -rn | head -n 20
  kill_hosts
}

prepare checkpointd checkpoint
by_turns "build        round host  % a core switches/s  resident  private (MiB)"
awk -v rounds="$rounds" '
  { cpu[$1] += $4 / rounds; switches[$1] += $5 / rounds; resident[$1] += $6 / rounds / 3; private[$1] += $7 / rounds / 3 }
  function line(name, a, b, c, d) { printf "%-12s %5s %-5s %7.2f %10.2f %9.2f %8.2f\n", name, "", "", a, b, c, d }
  END {
    print "CPU and switches of three hosts, memory of one:"
    for (name in cpu) line(name, cpu[name], switches[name], resident[name], private[name])
    for (name in cpu) if (name != "this")
      line("this / other", cpu["this"] / cpu[name], switches["this"] / switches[name], resident["this"] / resident[name], private["this"] / private[name])
  }' "$run/figures"
