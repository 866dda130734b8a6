<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <!-- Checkpoint.Protocol is the service's own, so it has no reference assembly. -->
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>left</Left>
    <Right>lib/net11.0/Checkpoint.Protocol.dll</Right>
  </Suppression>
  <Suppression>
    <DiagnosticId></DiagnosticId>
    <Left>lib/net11.0/Checkpoint.Protocol.dll</Left>
    <Right>lib/net11.0/Checkpoint.Protocol.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
