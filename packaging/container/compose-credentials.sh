#!/bin/sh
# Creates what is missing of the credentials of compose.yaml, and gives each container only its own. It runs before each start.
#   tls/      the authority and all keys; no other container has this volume
#   journal/  the password of PostgreSQL
#   ckpt-*/   one host's files
# usage: compose-credentials.sh [NAME...]     in the parent of these directories; each host also gets the certificate of each NAME
set -eu
umask 077

if [ ! -s journal/password ]; then
  od -An -N24 -tx1 /dev/urandom | tr -d ' \n' >journal/password.partial
  sync journal/password.partial
  mv journal/password.partial journal/password
fi
password=$(cat journal/password)

for name in ckpt-a ckpt-b ckpt-c "$@"; do
  [ -e "tls/$name.pem" ] || checkpoint certs init tls --host "$name" >/dev/null
done

# HOST FILE, from standard input. A running host reads these files for each connection, so it must never find a part of one.
give() {
  cat >"$1/partial"
  chown --reference=tls "$1/partial"
  mv "$1/partial" "$1/$2"
}

for host in ckpt-a ckpt-b ckpt-c; do
  chown --reference=tls "$host"
  give "$host" authority.pem <tls/authority.pem
  echo "*:*:checkpoint:checkpoint:$password" | give "$host" journal.pgpass
  for name in "$host" "$@"; do
    give "$host" "$name.pem" <"tls/$name.pem"
    give "$host" "$name.key" <"tls/$name.key"
  done
done
