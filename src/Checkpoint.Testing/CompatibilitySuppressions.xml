<?xml version="1.0" encoding="utf-8"?>
<!-- The host's rules are not in the package's ref folder, so no test compiles against them. -->
<Suppressions>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>left</Left>
    <Right>lib/net11.0/Checkpoint.Actors.dll</Right>
  </Suppression>
  <!-- No application compiles against that assembly, so it may change between releases. -->
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>lib/net11.0/Checkpoint.Actors.dll</Left>
    <Right>lib/net11.0/Checkpoint.Actors.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
