#!/usr/bin/env bash
# docs/THREE-MACHINES.md and docs/RECOVERY.md, tried out: their commands run in order, each on the machine that its prompt names, and what they print
# is compared with what the page shows. A comment "<!-- trial: COMMAND -->" in a page causes a failure, or repeats a section. Meanwhile a witness
# writes through each host at the level fsync; at each heading it checks its history, and that "status" agreed with what it saw.
# A machine is a set of namespaces (network, processes, mounts, name) on a bridge; its disk is this machine's with a layer of its own on top.
# The kernel takes all of it back at the end, however that comes.
# usage: tools/Checkpoint.Trials/three-machines.sh [--until WORDS] [--replace N] [--keep]     (some 10 minutes; root; etcd-server and etcd-client installed)
#   --until WORDS   stops at the page's heading that begins so; from "7." on there are hosts on all three
#   --replace N     then ckpt-c is replaced N times more, and its host starts at once, or up to 5 s later: the others may still be removing the dead one
#   --keep          then runs commands that are typed: ckpt-a checkpoint status
# The page's text is the test: "..." stands for anything, alone for any lines; a number stands for any number. What only shows something is asked again
# for 60 s until it shows that. Exit code 0 when everything was as on the page.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

until="" keep="" replace=0 texts=until
read_options replace keep "$@"
# Its own mounts and processes, of which this is the first.
if [ $$ != 1 ]; then
  [ "$(id -u)" = 0 ] || { echo "$trial.sh: namespaces need root" >&2; exit 2; }
  for tool in ip nsenter runuser etcd etcdctl openssl; do
    command -v "$tool" >/dev/null || { echo "$trial.sh: $tool is missing: apt-get install iproute2 util-linux etcd-server etcd-client openssl" >&2; exit 2; }
  done
  prepare checkpoint Checkpoint.Trials
  exec unshare --mount --pid --fork --kill-child --mount-proc "$PWD/tools/Checkpoint.Trials/$trial.sh" --seed "$seed" "$@"
fi

stand_ins=$PWD/tools/Checkpoint.Trials/three-machines
disks=$PWD/$run/disks
rm -rf "$run"
mkdir -p "$disks"
mount -t tmpfs machines "$disks"
mkdir "$disks/machines"
trap 'exit 130' INT TERM

declare -A init address
make_disk() { # machine
  local name=$1 disk=$disks/$1
  mkdir -p "$disk"/{top,work,all}
  mount -t overlay "$name" -o "lowerdir=/,upperdir=$disk/top,workdir=$disk/work" "$disk/all"
  # This machine may have the packages; that one begins without.
  rm -rf "$disk/all"/{usr/lib,usr/bin,etc,var/lib}/checkpoint
  rm -rf "$disk/all"/var/lib/etcd/*
  sed -i '/^checkpoint:/d' "$disk/all"/etc/{passwd,group,shadow,gshadow}
  install -m 755 "$stand_ins"/* "$disk/all/usr/local/bin/"
  printf '%s\n' "127.0.0.1 localhost" "10.77.0.11 ckpt-a.example" "10.77.0.12 ckpt-b.example" "10.77.0.13 ckpt-c.example" \
    "10.77.0.14 ckpt-d.example" >"$disk/all/etc/hosts"
}

# Its first process has all others of that machine under it.
start_machine() { # name, options of unshare
  local name=$1 disk=$disks/$1 child=""
  shift
  [ -d "$disk" ] || make_disk "$name"
  unshare "$@" --uts --ipc --mount --fork --kill-child bash -c '
    hostname "$1"
    mount --rbind /dev "$2/dev"
    mount -t proc proc "$2/proc"
    mount -t tmpfs run "$2/run"
    mkdir "$2/run/machines"
    mount --bind "$3" "$2/run/machines"
    exec chroot "$2" bash -c "trap : CHLD; while :; do sleep 1d & wait; done"' - "$name" "$disk/all" "$disks/machines" 2>>"$run/machines.log" &
  local parent=$!
  disown
  until [ -n "$child" ] && [ "$(readlink "/proc/$child/root")" = "$disk/all" ]; do
    child=$(<"/proc/$parent/task/$parent/children") child=${child% }
    sleep 0.05
  done
  init[$name]=$child
  ln -sfn "/proc/$child/root" "$disks/machines/$name"
}

connect() { # machine, address
  address[$1]=$2
  nsenter --target "$switch" --net ip link add "$1" type veth peer name eth0 netns "${init[$1]}"
  nsenter --target "$switch" --net ip link set "$1" master bridge up
  nsenter --target "${init[$1]}" --net bash -c "ip link set lo up; ip address add $2/24 dev eth0; ip link set eth0 up"
}

# As after `poweroff`, with another machine in its place: the same name and address, and nothing on its disk.
replace_machine() {
  power_off "$1"
  remove_disk "$1"
  power_on "$1"
}

# The links go first, so that no other machine sees a connection close.
power_off() { # machines
  local name
  for name in "$@"; do nsenter --target "$switch" --net ip link delete "$name"; done
  for name in "$@"; do kill -KILL "${init[$name]}"; done
  for name in "$@"; do until [ ! -e "/proc/${init[$name]}" ]; do sleep 0.05; done; done
}

remove_disk() {
  umount --lazy "$disks/$1/all"
  rm -rf "${disks:?}/$1"
}

# All machines stop, and those that are not named start again. Their disks keep even what was not synced.
power_cut() {
  local name
  power_off ckpt-a ckpt-b ckpt-c
  for name in ckpt-a ckpt-b ckpt-c; do
    [[ $* != *$name* ]] || continue
    power_on "$name"
    inside "$name" 'systemctl restart --no-block etcd; systemctl start --no-block checkpointd'
  done
}

power_on() {
  start_machine "$1" --net --pid
  connect "$1" "${address[$1]}"
}

inside() { # machine, command
  nsenter --target "${init[$1]}" --mount --uts --ipc --net --pid --root --wd="/proc/${init[$1]}/root${home[$1]:-/}" \
    env HOME="$HOME" LC_ALL=C timeout --foreground 600 bash -c "$2" </dev/null
}

# Numbers with their units are all alike, and so are blanks.
plain() { sed -E 's/-?[0-9]+([.,][0-9]+)*( ?(ns|us|ms|s|min|[KMG]i?B|B)\b)?/0/g; s/[[:space:]]+/ /g; s/ $//' "$1"; }

# Each line that the page shows comes in what was printed, in that order. $missing is the first that does not.
is_shown() {
  local got
  plain "$run/shown" | sed -E 's/[][*?\\]/\\&/g; s/\.\.\./*/g' >"$run/shown.plain"
  (plain "$run/printed"; echo) >"$run/printed.plain"
  exec 3<"$run/printed.plain"
  while read -r missing; do
    [ "$missing" != "*" ] || continue
    while read -r got <&3 || return 1; do
      # shellcheck disable=SC2053 # It is a pattern.
      [[ $got == $missing ]] && break
    done
  done <"$run/shown.plain"
}

faults=0
run_step() { # machine, command; $run/shown is what the page shows
  local code since=$SECONDS
  printf '%s> %s\n' "$1" "$2" | tee -a "$run/transcript"
  if [[ -n ${CHECKPOINT_TRIAL_PROGRAMS-} && $2 == dotnet\ publish* ]]; then
    local program=checkpoint
    [[ $2 != *Checkpoint.Host* ]] || program=checkpointd
    set -- "$1" "mkdir -p ${2##* } && cp -r '$(dirname "$(realpath "$programs/$program")")/.' ${2##* }"
  fi
  [ "$2" != "poweroff --force --force" ] || { replace_machine "$1"; return; }
  while :; do
    code=0
    inside "$1" "$2" >"$run/printed" 2>&1 || code=$?
    if [ -s "$run/shown" ]; then is_shown && break; else [ "$code" = 0 ] && break; fi
    if ! [[ $2 =~ ^(runuser -u checkpoint -- )?(checkpoint (status|get|doctor)|journalctl|tail)(\ |$) ]] || ((SECONDS - since > 60)); then
      faults=$((faults + 1))
      printf 'not as on the page (exit code %s), missing: %s\n' "$code" "${missing:-}"
      sed 's/^/  /' "$run/printed"
      break
    fi
    sleep 0.5
  done
  cat "$run/printed" >>"$run/transcript"
}

start_witness() {
  coproc witness { "$programs/Checkpoint.Trials" witness "$programs/checkpoint" "$disks"/machines/ckpt-{a,b,c}/run/checkpoint/checkpoint.sock; }
  tell_witness start
}

tell_witness() { # a command of Procedures/Witness.cs
  local answer
  echo "$1" >&"${witness[1]}"
  read -r answer <&"${witness[0]}"
  echo "witness, $1: $answer"
  [[ $answer == ok:* ]] || faults=$((faults + 1))
}

run_section() { # heading in RECOVERY.md, a script of sed that adapts the section
  run_page <(sed -n "/^## $1/,/^## /{/^## /!p}" docs/RECOVERY.md | sed "$2")
}

bring_back() { # machines
  local name
  for name in "$@"; do run_section "Return to three" "s/ckpt-b/$name/g"; done
  run_step ckpt-a "checkpoint status --expect 3"
}

run_page() { # file
  local line command="" machine="" block="" one words
  finish_step() {
    [ -n "$command" ] || return 0
    case $machine in each) set -- ckpt-a ckpt-b ckpt-c ;; *) set -- "$machine" ;; esac
    for one in "$@"; do run_step "$one" "$command"; done
    command=""
    : >"$run/shown"
  }
  : >"$run/shown"
  while IFS= read -r line <&4; do
    if [[ $line == '```'* ]]; then
      finish_step
      block=${line#'```'}
    elif [[ $line == '## '* ]]; then
      [ -z "$until" ] || [[ $line != "## $until"* ]] || return 0
      [ -z "${witness_PID-}" ] || tell_witness check
      echo "$line"
    elif [[ $line =~ ^'<!-- trial: '(.*)' -->'$ ]]; then
      eval "${BASH_REMATCH[1]}"
    elif [ "$block" != console ]; then
      continue
    elif [[ $line =~ ^([a-z-]+)[\$#]\ (.*) ]]; then
      words=("${BASH_REMATCH[@]:1}")
      finish_step
      machine=${words[0]} command=${words[1]}
    elif [[ $line == '>'* ]]; then
      line=${line#>}
      command+=$'\n'${line# }
    else
      printf '%s\n' "$line" >>"$run/shown"
    fi
  done 4<"$1"
}

unshare --net sleep infinity &
switch=$!
disown
until [ "$(readlink "/proc/$switch/ns/net")" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
nsenter --target "$switch" --net bash -c 'ip link add bridge type bridge; ip link set bridge up'

declare -A home=([admin]=$PWD)
last=11
for name in ckpt-a ckpt-b ckpt-c ckpt-d; do
  start_machine "$name" --net --pid
  connect "$name" "10.77.0.$((last++))"
done
start_machine admin # It has this machine's network, to build, and its processes' disks, to copy to them.
inside admin 'echo "checkpoint.store.fsync = [history]" >>hocon/node-production.conf'
run_page docs/THREE-MACHINES.md
# The standby began with the number after the last that was written; that one need not have been said.
if [ -z "$until" ]; then
  said=$(inside ckpt-a "sed '/lost leadership/,\$d' /var/log/count | tail -n 1") said=${said#* }
  next=$(inside ckpt-b "grep -m 1 '^ckpt-b ' /var/log/count") next=${next#* } # Before it stands that it waits for its turn.
  echo "ckpt-a counted to $said, ckpt-b went on with $next"
  ((next == said + 1 || next == said + 2)) || faults=$((faults + 1))
  run_page docs/RECOVERY.md
  tell_witness check
fi
if ((replace > 0)); then
  cp -r "$disks/ckpt-c/all/usr/lib/checkpoint" "$disks/machines/program" # To copy it each time would take longer than what is to be seen.
  for ((; replace > 0; replace--)); do
    replace_machine ckpt-c
    inside admin 'scp -r ~/cluster/ckpt-c/. root@ckpt-c.example:/etc/checkpoint'
    inside ckpt-c 'mkdir /usr/lib/checkpoint; mount --bind /run/machines/program /usr/lib/checkpoint; useradd --system --no-create-home checkpoint
      chown -R root:checkpoint /etc/checkpoint; chmod -R u=rwX,g=rX,o= /etc/checkpoint; ln -s /usr/lib/checkpoint/cli/checkpoint /usr/bin'
    wait=$((RANDOM % 5)).$((RANDOM % 10))
    sleep "$wait"
    begun=$(date +%s%N)
    inside ckpt-c 'systemctl start checkpointd' || faults=$((faults + 1))
    echo "replaced; its host began $wait s later, and was there after $((($(date +%s%N) - begun) / 1000000)) ms"
  done
fi
if [ -n "$keep" ]; then
  echo "The machines stay until the end of the input. A line runs a command on one: ckpt-a checkpoint status"
  while read -r name command; do
    if [ -n "${init[$name]:-}" ]; then inside "$name" "$command" || echo "exit code $?"; else echo "machines: ${!init[*]}"; fi
  done
fi
echo "$faults steps were not as on the page; everything that was printed is in $run/transcript"
[ "$faults" = 0 ]
