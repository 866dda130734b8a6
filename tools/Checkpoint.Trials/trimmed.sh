#!/usr/bin/env bash
# What the page of Checkpoint.Client says of small programs is true: samples/Hello, with the package and the host of its own machine, is published trimmed and by native
# AOT, without a warning, runs, and goes on where the other one stopped.
# usage: tools/Checkpoint.Trials/trimmed.sh
# Native AOT needs gcc or clang and zlib's headers. Everything it writes is in .run/trimmed and .build.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash
read_options "" "" "$@"
trap kill_hosts EXIT

prepare checkpointd
mkdir "$run/program"
./pack.sh --output "$PWD/$run/packages" --version 0.0.0-trimmed
start_hosts "$PWD" hosts
# The programs want libicu as little as the SDK does.
export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 CHECKPOINT_SOCKET=$PWD/$run/hosts/.run/node1/checkpoint.sock

# Outside this repository's props, as an application is.
echo '<Project />' | tee "$run/Directory.Build.props" "$run/Directory.Build.targets" "$run/Directory.Packages.props" >/dev/null
sed 's/ConnectAsync()/ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket })/' samples/Hello/Program.cs >"$run/program/Program.cs"
cat >"$run/program/program.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <RestoreAdditionalProjectSources>$PWD/$run/packages</RestoreAdditionalProjectSources>
    <RestorePackagesPath>$PWD/$run/restored</RestorePackagesPath>
    <RestoreFallbackFolders>${NUGET_PACKAGES:-$HOME/.nuget/packages}</RestoreFallbackFolders>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Checkpoint.Client" Version="0.0.0-trimmed" />
  </ItemGroup>
</Project>
END

compiler=$(command -v clang || command -v gcc)
seconds=0
for kind in PublishTrimmed PublishAot; do
  dotnet publish "$run/program" -c Release --use-current-runtime --self-contained "-p:$kind=true" "-p:CppCompilerAndLinker=$(basename "$compiler")" \
    -o "$run/$kind" -v quiet -nologo -nodeReuse:false
  for _ in 1 2; do
    seconds=$((seconds + 10))
    said=$("$run/$kind/program")
    [ "$said" = "Alice has talked for $seconds s" ] || { echo "trimmed.sh: the $kind program said '$said' instead of $seconds s" >&2; exit 1; }
  done
  rm -f "$run/$kind"/*.dbg "$run/$kind"/*.pdb
  echo "$kind: ran twice, $(du -sh "$run/$kind" | cut -f1)"
done
