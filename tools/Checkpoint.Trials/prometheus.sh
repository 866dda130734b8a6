#!/usr/bin/env bash
# What docs/OPERATIONS.md says of Prometheus, with a real one: it scrapes three hosts by the page's configuration and has the alarms of packaging/. A host is
# held up, the one that orders the checkpoint is killed, two hang, and one comes and goes; Prometheus has to tell of each, and to answer every query of the Grafana dashboard.
# usage: tools/Checkpoint.Trials/prometheus.sh [--no-faults]     (some 5 minutes; jq, gcc, and from Debian's package prometheus: prometheus and promtool)
#   --no-faults  only the unit tests of the alarms, and the scraping of three hosts under load
# Prints what Prometheus answered; exit code 0 when it had an answer to everything. Everything it writes is in .run/prometheus.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash
no_faults=0
read_options "" no-faults "$@"
need "prometheus curl jq" prometheus promtool curl jq

alarms=packaging/prometheus-alerts.yml
promtool check rules "$alarms"
promtool test rules tools/Checkpoint.Trials/prometheus/alarms.yml

prepare checkpointd
build_c Writers/writer.c
others=()
end() {
  [ ${#others[@]} -eq 0 ] || kill "${others[@]}" 2>/dev/null || true
  kill_hosts
}
trap end EXIT

mapfile -t http_ports < <(free_ports 4) # The last one is for Prometheus.
server=127.0.0.1:${http_ports[3]}
start_hosts "$PWD" hosts
mkfifo "$run/never"
exec {never}<>"$run/never" # The writers' standard input, which has no end.
for i in 1 2 3; do
  CHECKPOINT_SOCKET=$run/hosts/.run/node$i/checkpoint.sock "$run/programs/writer" "safCkpt=prometheus" <&"$never" >"$run/writer$i.log" 2>&1 &
  others+=($!)
done

{
  printf '%s\n' "global: { scrape_interval: 1s, evaluation_interval: 1s }" "rule_files: [ $PWD/$alarms ]"
  sed -n '/^    scrape_configs:/,/^$/s/^    //p' docs/OPERATIONS.md | sed -E "s/scrape_interval: .*/scrape_interval: 1s/
    s/ckpt-a[^\"]*/127.0.0.1:${http_ports[0]}/; s/ckpt-b[^\"]*/127.0.0.1:${http_ports[1]}/; s/ckpt-c[^\"]*/127.0.0.1:${http_ports[2]}/"
} >"$run/prometheus.yml"
promtool check config "$run/prometheus.yml"
prometheus --config.file="$run/prometheus.yml" --storage.tsdb.path="$run/data" --web.listen-address="$server" >"$run/prometheus.log" 2>&1 &
others+=($!)

failed=0
fault() { echo "FAULT: $*"; failed=1; }
# QUERY: a line for each series, its value first
ask() { curl -sS --get "http://$server/api/v1/query" --data-urlencode "query=$1" | jq -r '.data.result[] | "\(.value[1]) \(.metric | del(.__name__, .job) | tojson)"'; }
# Returns when the query has an answer.
await() { # what is waited for, query, seconds
  local since=$SECONDS said
  until said=$(ask "$2" 2>"$run/curl.log") && [ -n "$said" ]; do
    ((SECONDS - since < $3)) || { fault "$1: no answer to $2"; return 0; }
    sleep 0.5
  done
  printf '%s (after %d s)\n' "$1" $((SECONDS - since))
  sed 's/^/  /' <<<"$said"
}
fires() { await "the alarm $1" "ALERTS{alertname=\"$1\", alertstate=\"firing\"}" "$2"; }
end_host() { # its number
  kill -KILL "${pids[$1 - 1]}"
  wait "${pids[$1 - 1]}" 2>/dev/null || true
}

began=$(date +%s)
await "three hosts serve" 'sum(checkpoint_serving) == 3' 60
await "programs write" 'sum by (call) (rate(checkpoint_call_seconds_count{code="OK"}[15s])) > 0' 60
[ "$no_faults" = 0 ] || exit "$failed"

kill -STOP "${pids[1]}"
sleep 0.8 # Below checkpoint.replication.detection.
kill -CONT "${pids[1]}"
fires CheckpointHostSilent 30

primary=$(ask 'checkpoint_checkpoints_ordered > 0')
for i in 1 2 3; do [[ $primary != *":${http_ports[i - 1]}"* ]] || orders=$i; done
echo "== kill -9: node$orders, which orders the checkpoint"
end_host "$orders"
await "another one orders it" "checkpoint_checkpoints_ordered{instance!=\"127.0.0.1:${http_ports[orders - 1]}\"} > 0" 30
await "it was missed for so long (s)" 'increase(checkpoint_takeover_seconds_sum[1m]) / increase(checkpoint_takeover_seconds_count[1m]) > 0' 30
await "views changed" 'changes(checkpoint_view_number[1m]) > 0' 30
await "it is named" "checkpoint_host_missing{node=\"node$orders\"}" 30
fires CheckpointTakeover 30
fires CheckpointDown 60
start_host "$PWD" "$run/hosts" "$orders"
await_host "$run/hosts" "$orders"
await "it is back" 'min(checkpoint_view_hosts) == 3' 60

echo "== kill -STOP: node1 and node2, so that node3 cannot know whether they are dead"
kill -STOP "${pids[0]}" "${pids[1]}"
fires CheckpointDoesNotServe 60
for i in 1 2; do end_host "$i"; done
for i in 1 2; do start_host "$PWD" "$run/hosts" "$i"; done
for i in 1 2; do await_host "$run/hosts" "$i"; done
await "three hosts serve" 'sum(checkpoint_serving) == 3' 60

echo "== kill -9: node1, twice, and it comes back each time"
for _ in 1 2; do
  end_host 1
  await "it is left out" 'max(checkpoint_view_hosts) == 2' 30
  start_host "$PWD" "$run/hosts" 1
  await_host "$run/hosts" 1
  await "it is back" 'min(checkpoint_view_hosts) == 3' 60
done
fires CheckpointViewsChange 30

echo "== the dashboard"
# Some look for what is rarely there, as "... > 0": they are asked without that as well.
queries=0 rare=0
while IFS= read -r query; do
  query=${query//\$job/checkpoint} query=${query//\$host/.*} query=${query//\$__rate_interval/15s}
  [[ $query != label_values\(* ]] || { query=${query#label_values(}; query=${query%,*}; }
  series=$(curl -sS --get "http://$server/api/v1/query_range" --data-urlencode "query=$query" --data "start=$began&end=$(date +%s)&step=1" \
    | jq '[.data.result[]? | select(any(.values[]; .[1] != "NaN"))] | length')
  queries=$((queries + 1))
  if [ "$series" = 0 ] && [[ $query =~ ^(.*)\ (==|>)\ 0$ ]] && [ -n "$(ask "${BASH_REMATCH[1]}")" ]; then
    rare=$((rare + 1))
  elif [ "$series" = 0 ]; then
    fault "nothing for $query"
  fi
done < <(jq -r '.panels[].targets[].expr, .templating.list[].query, .annotations.list[].expr | select(. != "prometheus")' packaging/grafana-dashboard.json)
echo "$queries queries, $rare of them for what did not happen here"
exit "$failed"
