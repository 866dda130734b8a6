#!/usr/bin/env bash
# The image's entry point. It becomes checkpointd, with the same arguments. With a password, that host also serves Redis clients on port 6379.
#   CHECKPOINT_REDIS_PASSWORD, or CHECKPOINT_REDIS_PASSWORD_FILE   the password of the user "default"
#   CHECKPOINT_REDIS_CERTIFICATE, _KEY, _PLAIN_TCP, _ANNOUNCE      these keys of checkpoint.redis
#   CHECKPOINT_HTTP_READERS                                        checkpoint.http.readers, separated by commas
# The variables override the host's file, and a --set among the arguments overrides the variables.
# Without --config, that file is /etc/checkpoint/node.conf.
set -euo pipefail
users=/var/lib/checkpoint/redis-users
settings=()

fail() {
  echo "checkpointd: $*" >&2
  exit 2
}

# VARIABLE KEY
pass_on() {
  [ -z "${!1-}" ] || settings+=("--set=checkpoint.redis.$2=${!1}")
}

# ARGUMENT...: checkpointd also takes a value after a colon, and reads more arguments from @FILE.
may_name_config() {
  local argument
  for argument in "$@"; do
    case $argument in --config | --config[=:]* | @*) return 0 ;; esac
  done
  return 1
}

# It reads the password from standard input.
serve_redis() {
  local rights=(write:redis --databases 16)
  if [ -e "$users" ] && grep -q '^default[[:blank:]]' "$users"; then
    rights=() # The operator may have changed them since the first start.
  fi
  checkpoint users set "$users" default "${rights[@]}" --password-stdin >/dev/null || fail "the Redis password could not be set"
  settings+=(--set=checkpoint.redis.endpoint=0.0.0.0:6379 "--set=checkpoint.redis.users-file=$users")
}

# Each of these options must be the only one, and starts no host.
case ${1-} in --dump-store | --version) exec /usr/lib/checkpoint/checkpointd "$@" ;; esac

# Any argument replaces the whole of the image's CMD.
may_name_config "$@" || settings+=(--config=/etc/checkpoint/node.conf)

if [[ -v CHECKPOINT_REDIS_PASSWORD && -v CHECKPOINT_REDIS_PASSWORD_FILE ]]; then
  fail "set only one of CHECKPOINT_REDIS_PASSWORD and CHECKPOINT_REDIS_PASSWORD_FILE"
elif [[ -v CHECKPOINT_REDIS_PASSWORD ]]; then
  serve_redis <<<"$CHECKPOINT_REDIS_PASSWORD"
  unset CHECKPOINT_REDIS_PASSWORD
elif [[ -v CHECKPOINT_REDIS_PASSWORD_FILE ]]; then
  [ -r "$CHECKPOINT_REDIS_PASSWORD_FILE" ] || fail "CHECKPOINT_REDIS_PASSWORD_FILE: the user $UID cannot read $CHECKPOINT_REDIS_PASSWORD_FILE"
  serve_redis <"$CHECKPOINT_REDIS_PASSWORD_FILE"
fi
pass_on CHECKPOINT_REDIS_CERTIFICATE certificate
pass_on CHECKPOINT_REDIS_KEY key
pass_on CHECKPOINT_REDIS_PLAIN_TCP plain-tcp
pass_on CHECKPOINT_REDIS_ANNOUNCE announce

if [ -n "${CHECKPOINT_HTTP_READERS-}" ]; then
  readers=${CHECKPOINT_HTTP_READERS// /}
  settings+=("--set=checkpoint.http.readers=[\"${readers//,/\",\"}\"]")
fi

# The host's own message names keys, and someone who gave only a password needs the names of the variables.
if [[ ${settings[*]} == *redis.endpoint=* && ! "${settings[*]} $*" =~ redis\.(certificate|plain-tcp)= ]]; then
  fail "Redis clients need CHECKPOINT_REDIS_CERTIFICATE and CHECKPOINT_REDIS_KEY, or CHECKPOINT_REDIS_PLAIN_TCP=on on a network that you trust"
fi
exec /usr/lib/checkpoint/checkpointd "${settings[@]}" "$@"
