#!/usr/bin/env bash
# The guess: Akka.Persistence.Sql makes its journal's table where that is missing. Where the table is there, a start only looks, and is nothing to the
# systems that use the table already.
# What happens: on PostgreSQL each start sends ALTER TABLE ... ADD CONSTRAINT again, and catches the error that the constraint exists. That statement takes
# the table's strongest lock first. So a start waits for the transactions of all other systems, and these wait for it.
# Shown with the server's log of statements: two starts, one after the other, each of which only recovers an empty actor.
# Seen with Akka.Persistence.Sql 1.5.73, Npgsql 10.0.3 and PostgreSQL 15. Source: this run. Needs Debian's package postgresql.
# Fails when the second start alters nothing.
set -euo pipefail
command -v dotnet >/dev/null || { echo "the .NET 10 SDK is missing" >&2; exit 2; }
programs=$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -1) || { echo "apt-get install postgresql" >&2; exit 2; }
folder=$(mktemp -d)
user=()
[ "$(id -u)" != 0 ] || { chown postgres "$folder"; user=(runuser -u postgres --); }
trap '"${user[@]}" "$programs/pg_ctl" -D "$folder/data" -m immediate stop >/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
"${user[@]}" "$programs/initdb" -D data -U journal -A trust --no-sync >/dev/null
"${user[@]}" "$programs/pg_ctl" -D data -w -l log -o "-k $folder -c listen_addresses= -c log_statement=all" start >/dev/null

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
mkdir start
cat >start/start.csproj <<'END'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Akka.Persistence.Sql" Version="1.5.73" />
    <PackageReference Include="Npgsql" Version="10.0.3" />
  </ItemGroup>
</Project>
END
cat >start/Program.cs <<'END'
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;

var system = ActorSystem.Create("start", ConfigurationFactory.ParseString($$"""
    akka.loglevel = ERROR
    akka.persistence.journal {
      plugin = "akka.persistence.journal.sql"
      sql { provider-name = "PostgreSQL.15", connection-string = "Host={{args[0]}};Username=journal;Database=postgres;GSS Encryption Mode=Disable" }
    }
    """).WithFallback(SqlPersistence.DefaultConfiguration));
await system.ActorOf(Props.Create<Empty>()).Ask<string>("recovered?", TimeSpan.FromSeconds(60));
await system.Terminate();

public sealed class Empty : ReceivePersistentActor
{
    public Empty() => Command<string>(text => Sender.Tell(text));

    public override string PersistenceId => "empty";
}
END
dotnet build start -c Release -o built -v quiet "-clp:ErrorsOnly;NoSummary"

echo "Akka.Persistence.Sql 1.5.73, $("$programs/postgres" --version)"
for start in first second; do
  before=$(wc -l <log)
  dotnet built/start.dll "$folder"
  altered=$(tail -n "+$((before + 1))" log | grep -io 'alter table journal.*' || true)
  echo "$start start: ${altered:-alters nothing}"
done
[ -n "$altered" ]
