#!/usr/bin/env bash
# Waits until all hosts are ready at the same time, and prints those that are not. The Job checkpoint-ready runs it, and limits its time.
# usage: await-ready.sh PORT HOST...
set -u
port=$1
shift

# HOST PORT: the image has no HTTP client.
ask() {
  exec 3<>"/dev/tcp/$1/$2" || return
  printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3
  cat <&3
}
export -f ask

list_unready() {
  local host answer
  for host in "$@"; do
    answer=$(timeout 5 bash -c 'ask "$@"' ask "$host" "$port" 2>/dev/null)
    case $answer in
      HTTP/1.?" 200 "*) ;;
      "") echo "$host does not answer on port $port" ;;
      *) echo "$host: ${answer##*$'\n'}" ;;
    esac
  done
}

while true; do
  unready=$(list_unready "$@")
  [ -n "$unready" ] || break
  echo "$unready"
  sleep 2
done
# A pod becomes ready, and joins the Services, only at its next readiness probe.
sleep 2
echo "all $# hosts are ready"
