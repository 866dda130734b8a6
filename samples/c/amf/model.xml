<?xml version="1.0"?>
<!-- The AMF model of the counter: a 2N service group with one unit on SC-1 and one on SC-2. Times are in nanoseconds. -->
<imm:IMM-contents xmlns:imm="http://www.saforum.org/IMMSchema">

  <!-- The types. -->
  <object class="SaAmfAppBaseType"><dn>safAppType=Counter</dn></object>
  <object class="SaAmfSGBaseType"><dn>safSgType=Counter</dn></object>
  <object class="SaAmfSUBaseType"><dn>safSuType=Counter</dn></object>
  <object class="SaAmfCompBaseType"><dn>safCompType=Counter</dn></object>
  <object class="SaAmfSvcBaseType"><dn>safSvcType=Counter</dn></object>
  <object class="SaAmfCSBaseType"><dn>safCSType=Counter</dn></object>
  <object class="SaSmfSwBundle"><dn>safSmfBundle=Counter</dn></object>
  <object class="SaAmfCSType"><dn>safVersion=1,safCSType=Counter</dn></object>
  <object class="SaAmfSvcType"><dn>safVersion=1,safSvcType=Counter</dn></object>
  <object class="SaAmfSvcTypeCSTypes"><dn>safMemberCSType=safVersion=1\,safCSType=Counter,safVersion=1,safSvcType=Counter</dn></object>
  <object class="SaAmfCompType">
    <dn>safVersion=1,safCompType=Counter</dn>
    <attr><name>saAmfCtCompCategory</name><value>1</value></attr> <!-- SA-aware -->
    <attr><name>saAmfCtSwBundle</name><value>safSmfBundle=Counter</value></attr>
    <attr><name>saAmfCtRelPathInstantiateCmd</name><value>counter.sh</value></attr>
    <attr><name>saAmfCtDefInstantiateCmdArgv</name><value>instantiate</value></attr>
    <attr><name>saAmfCtRelPathCleanupCmd</name><value>counter.sh</value></attr>
    <attr><name>saAmfCtDefCleanupCmdArgv</name><value>cleanup</value></attr>
    <attr><name>saAmfCtDefClcCliTimeout</name><value>90000000000</value></attr> <!-- above PATIENCE_SECONDS -->
    <attr><name>saAmfCtDefCallbackTimeout</name><value>90000000000</value></attr>
    <attr><name>saAmfCtDefQuiescingCompleteTimeout</name><value>90000000000</value></attr>
    <attr><name>saAmfCtDefRecoveryOnError</name><value>3</value></attr> <!-- component failover -->
  </object>
  <object class="SaAmfCtCsType">
    <dn>safSupportedCsType=safVersion=1\,safCSType=Counter,safVersion=1,safCompType=Counter</dn>
    <attr><name>saAmfCtCompCapability</name><value>4</value></attr> <!-- one active or one standby -->
  </object>
  <object class="SaAmfSUType">
    <dn>safVersion=1,safSuType=Counter</dn>
    <attr><name>saAmfSutIsExternal</name><value>0</value></attr>
    <attr><name>saAmfSutDefSUFailover</name><value>1</value></attr>
    <attr><name>saAmfSutProvidesSvcTypes</name><value>safVersion=1,safSvcType=Counter</value></attr>
  </object>
  <object class="SaAmfSutCompType"><dn>safMemberCompType=safVersion=1\,safCompType=Counter,safVersion=1,safSuType=Counter</dn></object>
  <object class="SaAmfSGType">
    <dn>safVersion=1,safSgType=Counter</dn>
    <attr><name>saAmfSgtRedundancyModel</name><value>1</value></attr> <!-- 2N -->
    <attr><name>saAmfSgtValidSuTypes</name><value>safVersion=1,safSuType=Counter</value></attr>
    <attr><name>saAmfSgtDefAutoRepair</name><value>1</value></attr> <!-- a failed unit comes back as the standby -->
    <attr><name>saAmfSgtDefAutoAdjustProb</name><value>10000000000</value></attr>
    <attr><name>saAmfSgtDefCompRestartProb</name><value>10000000000</value></attr>
    <attr><name>saAmfSgtDefCompRestartMax</name><value>3</value></attr>
    <attr><name>saAmfSgtDefSuRestartProb</name><value>10000000000</value></attr>
    <attr><name>saAmfSgtDefSuRestartMax</name><value>3</value></attr>
  </object>
  <object class="SaAmfAppType">
    <dn>safVersion=1,safAppType=Counter</dn>
    <attr><name>saAmfApptSGTypes</name><value>safVersion=1,safSgType=Counter</value></attr>
  </object>

  <!-- The application and its work. -->
  <object class="SaAmfApplication">
    <dn>safApp=Counter</dn>
    <attr><name>saAmfAppType</name><value>safVersion=1,safAppType=Counter</value></attr>
  </object>
  <object class="SaAmfSG">
    <dn>safSg=Pair,safApp=Counter</dn>
    <attr><name>saAmfSGType</name><value>safVersion=1,safSgType=Counter</value></attr>
    <attr><name>saAmfSGNumPrefInserviceSUs</name><value>2</value></attr>
  </object>
  <object class="SaAmfSI">
    <dn>safSi=Count,safApp=Counter</dn>
    <attr><name>saAmfSvcType</name><value>safVersion=1,safSvcType=Counter</value></attr>
    <attr><name>saAmfSIProtectedbySG</name><value>safSg=Pair,safApp=Counter</value></attr>
  </object>
  <object class="SaAmfCSI">
    <dn>safCsi=Count,safSi=Count,safApp=Counter</dn>
    <attr><name>saAmfCSType</name><value>safVersion=1,safCSType=Counter</value></attr>
  </object>

  <!-- The first unit. It is locked for instantiation until you unlock it. -->
  <object class="SaAmfNodeSwBundle">
    <dn>safInstalledSwBundle=safSmfBundle=Counter,safAmfNode=SC-1,safAmfCluster=myAmfCluster</dn>
    <attr><name>saAmfNodeSwBundlePathPrefix</name><value>/opt/counter</value></attr>
  </object>
  <object class="SaAmfSU">
    <dn>safSu=0,safSg=Pair,safApp=Counter</dn>
    <attr><name>saAmfSUType</name><value>safVersion=1,safSuType=Counter</value></attr>
    <attr><name>saAmfSUHostNodeOrNodeGroup</name><value>safAmfNode=SC-1,safAmfCluster=myAmfCluster</value></attr>
    <attr><name>saAmfSUAdminState</name><value>3</value></attr>
  </object>
  <object class="SaAmfComp">
    <dn>safComp=Counter,safSu=0,safSg=Pair,safApp=Counter</dn>
    <attr><name>saAmfCompType</name><value>safVersion=1,safCompType=Counter</value></attr>
    <attr><name>saAmfCompCmdEnv</name><value>COUNTER_SLOT=0</value></attr>
  </object>
  <object class="SaAmfCompCsType"><dn>safSupportedCsType=safVersion=1\,safCSType=Counter,safComp=Counter,safSu=0,safSg=Pair,safApp=Counter</dn></object>

  <!-- The second unit. It is locked for instantiation until you unlock it. -->
  <object class="SaAmfNodeSwBundle">
    <dn>safInstalledSwBundle=safSmfBundle=Counter,safAmfNode=SC-2,safAmfCluster=myAmfCluster</dn>
    <attr><name>saAmfNodeSwBundlePathPrefix</name><value>/opt/counter</value></attr>
  </object>
  <object class="SaAmfSU">
    <dn>safSu=1,safSg=Pair,safApp=Counter</dn>
    <attr><name>saAmfSUType</name><value>safVersion=1,safSuType=Counter</value></attr>
    <attr><name>saAmfSUHostNodeOrNodeGroup</name><value>safAmfNode=SC-2,safAmfCluster=myAmfCluster</value></attr>
    <attr><name>saAmfSUAdminState</name><value>3</value></attr>
  </object>
  <object class="SaAmfComp">
    <dn>safComp=Counter,safSu=1,safSg=Pair,safApp=Counter</dn>
    <attr><name>saAmfCompType</name><value>safVersion=1,safCompType=Counter</value></attr>
    <attr><name>saAmfCompCmdEnv</name><value>COUNTER_SLOT=1</value></attr>
  </object>
  <object class="SaAmfCompCsType"><dn>safSupportedCsType=safVersion=1\,safCSType=Counter,safComp=Counter,safSu=1,safSg=Pair,safApp=Counter</dn></object>
</imm:IMM-contents>
