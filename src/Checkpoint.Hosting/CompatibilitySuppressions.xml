<?xml version="1.0" encoding="utf-8"?>
<!-- The host's three assemblies are not in the package's ref folder, so no application compiles against them.
     For each, one entry allows that absence, and one allows changes since the last release. -->
<Suppressions>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>left</Left>
    <Right>lib/net11.0/Checkpoint.Actors.dll</Right>
  </Suppression>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>lib/net11.0/Checkpoint.Actors.dll</Left>
    <Right>lib/net11.0/Checkpoint.Actors.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>left</Left>
    <Right>lib/net11.0/Checkpoint.Redis.dll</Right>
  </Suppression>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>lib/net11.0/Checkpoint.Redis.dll</Left>
    <Right>lib/net11.0/Checkpoint.Redis.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>left</Left>
    <Right>lib/net11.0/checkpointd.dll</Right>
  </Suppression>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>lib/net11.0/checkpointd.dll</Left>
    <Right>lib/net11.0/checkpointd.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
