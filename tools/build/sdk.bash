# shellcheck shell=bash
# Sourced by the scripts that build: the environment of the SDK.
# The SDK itself ends at once where libicu is missing, unless it is told to do without. What it builds needs none.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

# sdk COMMAND...: runs dotnet for a build. The compiler is short-lived, so these variables keep it from recompiling and collecting much.
sdk() {
  DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 \
    DOTNET_TC_CallCountThreshold=1000 DOTNET_GCgen0size=10000000 DOTNET_gcConcurrent=0 DOTNET_GCDynamicAdaptationMode=0 dotnet "$@"
}
