#!/usr/bin/env bash
# Which lines and branches of the replication and of the names' entity do transcripts and unit tests reach, without the simulation and without a cluster?
# usage: tools/Checkpoint.Trials/coverage.sh        (some minutes, most of them for the build)
# Prints each folder's figures, then what is not reached. Ends with 1 when a test fails, or a folder is below 95 % of its lines or 90 % of its branches.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

read_options "" "" "$@"
rm -rf "$run"
env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 dotnet build Checkpoint.Tests -v quiet -nologo -p:RunAnalyzers=false
settings=DataCollectionRunSettings.DataCollectors.DataCollector.Configuration
dotnet test Checkpoint.Tests --no-build -nologo --results-directory "$run" --collect "XPlat Code Coverage" \
  --filter "FullyQualifiedName~Checkpoint.Tests.Transcripts|(FullyQualifiedName~Checkpoint.Tests.Actors.&FullyQualifiedName!~Actors.Map)" \
  -- "$settings.Format=lcov" "$settings.Include=[Checkpoint.Actors]*"
awk -v linesMin=95 -v branchesMin=90 -f tools/Checkpoint.Trials/coverage.awk "$run"/*/coverage.info
