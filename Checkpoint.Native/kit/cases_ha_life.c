/* A.01.01: library handles and dispatch. */
#include "linuxha.h"

KIT_CASE(AIN_01, "AIN-01", KIT_A01 | KIT_S, "version A.1.1 is accepted") {
    KIT_OK(HA.Initialize(&(int){0}, &(struct ha_callbacks){0}, &ha_version));
}

KIT_CASE(AIN_02, "AIN-02", KIT_A01 | KIT_S, "the version may be written in the digits 0 and 1") {
    KIT_OK(HA.Initialize(&(int){0}, NULL, &(SaVersionT){'A', '0', '1'}));
}

KIT_CASE(AIN_03, "AIN-03", KIT_A01 | KIT_S, "minor version 255 stands for any") {
    KIT_OK(HA.Initialize(&(int){0}, NULL, &(SaVersionT){'A', 1, 0xFF}));
}

KIT_CASE(AIN_04, "AIN-04", KIT_A01 | KIT_S, "other versions answer VERSION") {
    KIT_EXPECT(HA.Initialize(&(int){0}, NULL, &(SaVersionT){'B', '1', '2'}), SA_AIS_ERR_VERSION);
    KIT_EXPECT(HA.Initialize(&(int){0}, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_ERR_VERSION);
    KIT_EXPECT(HA.Initialize(&(int){0}, NULL, &(SaVersionT){'A', 2, 1}), SA_AIS_ERR_VERSION);
    KIT_EXPECT(HA.Initialize(&(int){0}, NULL, &(SaVersionT){'A', 1, 2}), SA_AIS_ERR_VERSION);
}

KIT_CASE(AIN_06, "AIN-06", KIT_A01 | KIT_S, "Initialize without a handle or a version answers INVALID_PARAM") {
    KIT_EXPECT(HA.Initialize(NULL, NULL, &ha_version), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.Initialize(&(int){0}, NULL, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AIN_07, "AIN-07", KIT_A01 | KIT_S, "callbacks are optional") {
    KIT_OK(HA.Initialize(&(int){0}, NULL, &ha_version));
}

KIT_CASE(AIN_08, "AIN-08", KIT_A01 | KIT_S, "five library handles are independent") {
    int libraries[5];
    for (int i = 0; i < 5; i++)
        libraries[i] = ha_initialize();
    for (int i = 0; i < 5; i++)
        KIT_OK(HA.Finalize(&libraries[i]));
}

KIT_CASE(AIN_10, "AIN-10", KIT_A01 | KIT_S, "a handle is a positive number of 4 bytes") {
    int *library = kit_guarded(sizeof *library);
    KIT_OK(HA.Initialize(library, NULL, &ha_version));
    KIT_TRUE(*library > 0, "a positive handle, not %d", *library);
}

KIT_CASE(AFI_01, "AFI-01", KIT_A01 | KIT_S, "Finalize refuses a wild handle and NULL") {
    HA_REFUSED(HA.Finalize(&(int){-1}));
    KIT_EXPECT(HA.Finalize(NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AFI_02, "AFI-02", KIT_A01 | KIT_S, "a second Finalize answers INVALID_PARAM") {
    KIT_EXPECT(HA.Finalize(ha_bad_library(2)), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AFI_03, "AFI-03", KIT_A01 | KIT_S, "Finalize closes the open checkpoints") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.Finalize(&f.library));
    KIT_EXPECT(HA.CheckpointClose(&f.h), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ASO_01, "ASO-01", KIT_A01 | KIT_S, "the selection object is a descriptor of 4 bytes") {
    int *fd = kit_guarded(sizeof *fd);
    KIT_OK(HA.SelectionObjectGet(&(int){ha_initialize()}, fd));
    KIT_TRUE(!kit_poll_fd((SaSelectionObjectT)*fd, 0), "an open descriptor with nothing to read");
}

KIT_CASE(ASO_02, "ASO-02", KIT_A01 | KIT_S, "SelectionObjectGet refuses bad handles and NULL") {
    KIT_EXPECT(HA.SelectionObjectGet(&(int){ha_initialize()}, NULL), SA_AIS_ERR_INVALID_PARAM);
    HA_EACH_BAD_LIBRARY
        KIT_EXPECT(HA.SelectionObjectGet(ha_bad_library(bad), &(int){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ADI_01, "ADI-01", KIT_A01 | KIT_S, "Dispatch refuses bad flags and bad handles") {
    int library = ha_initialize();
    KIT_EXPECT(HA.Dispatch(&library, (SaDispatchFlagsT)-1), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.Dispatch(&library, 0), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.Dispatch(&library, 4), SA_AIS_ERR_INVALID_PARAM);
    HA_EACH_BAD_LIBRARY
        KIT_EXPECT(HA.Dispatch(ha_bad_library(bad), SA_DISPATCH_ALL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ADI_03, "ADI-03", KIT_A01 | KIT_S, "a callback carries its invocation") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointOpenAsync(&f.library, -7, f.name, &f.attributes, HA_READ));
    ha_dispatch(&f.library, -7);
}

KIT_CASE(ADI_04, "ADI-04", KIT_A01 | KIT_S | KIT_OWN, "Dispatch with nothing pending answers OK") {
    int library = ha_initialize();
    KIT_OK(HA.Dispatch(&library, SA_DISPATCH_ONE));
    KIT_OK(HA.Dispatch(&library, SA_DISPATCH_ALL));
}

KIT_CASE(ADI_05, "ADI-05", KIT_A01 | KIT_S | KIT_OWN, "each library handle gets its own callbacks") {
    struct ha_f f = ha_fixture();
    int other = ha_initialize();
    KIT_OK(HA.CheckpointOpenAsync(&f.library, 1, f.name, &f.attributes, HA_READ));
    KIT_OK(HA.CheckpointOpenAsync(&other, 2, f.name, &f.attributes, HA_READ));
    ha_dispatch(&other, 2);
    ha_dispatch(&f.library, 1);
}
