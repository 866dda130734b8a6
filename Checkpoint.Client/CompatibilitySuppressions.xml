<?xml version="1.0" encoding="utf-8"?>
<!-- These members were for the service itself. PublicAPI.Shipped.txt never listed them. -->
<Suppressions>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>F:Checkpoint.Protocol.HostProtocol.Sixth</Target>
    <Left>lib/net10.0/Checkpoint.Protocol.dll</Left>
    <Right>lib/net10.0/Checkpoint.Protocol.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Checkpoint.Protocol.Collections.RedisKeys.NeedsProtocol6(System.Byte)</Target>
    <Left>lib/net10.0/Checkpoint.Protocol.dll</Left>
    <Right>lib/net10.0/Checkpoint.Protocol.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
