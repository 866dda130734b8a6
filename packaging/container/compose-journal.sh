#!/bin/sh
# Starts the PostgreSQL of compose.yaml. Its image applies the password only to an empty volume, and a volume from 0.9 trusts all.
set -eu
if [ -s "$PGDATA/PG_VERSION" ]; then
  password=$(cat "$POSTGRES_PASSWORD_FILE")
  echo "ALTER ROLE checkpoint PASSWORD '$password'" | gosu postgres postgres --single -c exit_on_error=on postgres >/dev/null
  gosu postgres sed -i '/^host/s/trust$/scram-sha-256/' "$PGDATA/pg_hba.conf"
fi
exec docker-entrypoint.sh postgres
