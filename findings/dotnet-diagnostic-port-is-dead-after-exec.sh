#!/usr/bin/env bash
# The guess: a .NET program may replace itself by execv, for a setting that the runtime reads only at its start. The new runtime then serves
# dotnet-counters as the first one did.
# What happens: the program runs, but its diagnostic port refuses every connection. The socket of the first runtime is still there, and the second
# one says nothing of it. A program that removes that socket before the execv has a port that answers.
# Seen with .NET SDK 10.0.401, runtime 10.0.12 (the version is printed below). Source: this run.
# Prints what a connection to the port meets in three cases; fails when one of them changes.
set -euo pipefail
command -v dotnet >/dev/null || { echo "the .NET 10 SDK is missing" >&2; exit 2; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
cat >again.csproj <<'END'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net10.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
  </PropertyGroup>
</Project>
END
cat >Program.cs <<'END'
using System.Net.Sockets;
using System.Runtime.InteropServices;

var port = Directory.GetFiles(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-*").Single();
if (args[0] == "remove-and-exec")
    File.Delete(port);
if (args[0] != "stay")
    return execv(Environment.ProcessPath, [Environment.ProcessPath, "stay", null]);

using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
try
{
    socket.Connect(new UnixDomainSocketEndPoint(port));
    Console.WriteLine($"runtime {Environment.Version}: Connected");
}
catch (SocketException e)
{
    Console.WriteLine($"runtime {Environment.Version}: {e.SocketErrorCode}");
}

return 0;

[DllImport("libc")]
static extern int execv(string path, string[] arguments);
END
echo "SDK $(dotnet --version)"
dotnet build -v quiet --disable-build-servers -o out >build.log || { cat build.log; exit 2; }
for case in stay:Connected exec:ConnectionRefused remove-and-exec:Connected; do
  said=$(TMPDIR=$folder out/again "${case%:*}")
  echo "${case%:*}: $said"
  [ "${said##* }" = "${case#*:}" ] || { echo "this has changed: it was ${case#*:}" >&2; exit 1; }
done
