# shellcheck shell=bash
# Sourced by measure.sh for the figure bulk.
. tools/Checkpoint.Trials/lib/peers.bash
warm=20 seconds=600 mebibytes=64
read_options "warm seconds mebibytes" "" "$@"
need_positive seconds mebibytes

# PLACE NUMBER of a host, NAME of a new checkpoint, OPERATION BYTES CLIENTS SECONDS: prints calls, calls a second, and p50, p99 and the longest in µs
measure_at() {
  "$run/programs/measure" checkpoint "$1/.run/node$2/checkpoint.sock" "safCkpt=$3" "$4" "$5" "$6" $(($7 * 1000)) | awk '
    $1 == "error" { print > "/dev/stderr"; exit 1 }
    function quantile(share,  i, below) { for (i = 4; below < share * calls; i++) below += count[i]; return time[i - 1] / 1000 }
    {
      for (i = 4; i <= NF; i++) { split($i, bucket, ":"); time[i] = bucket[1]; calls += count[i] = bucket[2] }
      printf "%d %.1f %.0f %.0f %.0f\n", calls, calls / $1 * 1e9, quantile(0.5), quantile(0.99), $3 / 1000
    }'
}

prepare checkpointd checkpoint
build_measure >&2
trap kill_hosts EXIT # Programs end with their hosts.
start_hosts "$PWD" hosts
place=$run/hosts

[ "$warm" = 0 ] || measure_at "$place" 1 warm sync-write 64 1 "$warm" >/dev/null
measure_at "$place" 1 alone sync-write 64 1 $((seconds < 10 ? seconds : 10)) >"$run/writes-64-B-alone"
large=()
for i in 1 2 3; do
  measure_at "$place" "$i" "large$i" sync-write $((mebibytes << 20)) 1 "$seconds" >"$run/writes-$mebibytes-MiB-node$i" &
  large+=($!)
done
measure_at "$place" 1 beside sync-write 64 1 "$seconds" >"$run/writes-64-B-beside"
for pid in "${large[@]}"; do wait "$pid"; done

echo "writes           calls  a second    p50 ms    p99 ms   longest"
for file in "$run"/writes-*; do
  awk -v name="${file##*/writes-}" '{ printf "%-12s %9d %9.1f %9.3f %9.3f %9.1f\n", name, $1, $2, $3 / 1000, $4 / 1000, $5 / 1000 }' "$file"
done
gap=$(for i in 1 2 3; do checkpoint_at "$i" status --json; done | grep -o '"p999": *[0-9]*' | tr -d ' ' | cut -d: -f2 | sort -n | tail -1)
read -r _ _ alone _ <"$run/writes-64-B-alone"
read -r _ _ p50 p99 _ <"$run/writes-64-B-beside"
awk -v alone="$alone" -v p50="$p50" -v p99="$p99" -v gap="$gap" 'BEGIN {
  printf "small writes: p50 %.1f times what it is alone, p99 %.1f ms; heartbeat gaps: p99.9 %.0f ms on the worst link\n", p50 / alone, p99 / 1000, gap / 1e6 }'
