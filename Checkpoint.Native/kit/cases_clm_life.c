/* Membership: library handles and dispatch. */
#include <fcntl.h>

#include "membership.h"

static void expect_version(SaVersionT version, bool is_b4, SaAisErrorT code) {
    uint64_t handle = 0;
    KIT_EXPECT(is_b4 ? CLM.Initialize_4(&handle, NULL, &version) : CLM.Initialize(&handle, NULL, &version), code);
    KIT_EXPECT_BYTES(&version, 3, is_b4 ? "B\4\1" : "B\1\1", 3);
}

KIT_CASE(CIN_01, "CIN-01", KIT_CLM | KIT_S, "every minor version of B.1 is accepted") {
    expect_version((SaVersionT){'B', 1, 1}, false, SA_AIS_OK);
    expect_version((SaVersionT){'B', 1, 0}, false, SA_AIS_OK);
    expect_version((SaVersionT){'B', 1, 255}, false, SA_AIS_OK);
}

KIT_CASE(CIN_02, "CIN-02", KIT_CLM | KIT_S | KIT_OF_BOTH, "only the openais family accepts B.0.0") {
    expect_version((SaVersionT){'B', 0, 0}, false, kit_is_so3() ? SA_AIS_OK : SA_AIS_ERR_VERSION);
}

KIT_CASE(CIN_03, "CIN-03", KIT_CLM | KIT_S, "other versions answer VERSION, with the highest one") {
    const SaVersionT versions[] = {{'B', 5, 1}, {'C', 1, 1}, {'A', 1, 1}, {0, 1, 1}};
    for (int i = 0; i < 4; i++)
        expect_version(versions[i], false, SA_AIS_ERR_VERSION);
}

KIT_CASE(CIN_04, "CIN-04", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "each Initialize refuses the version of the other") {
    expect_version((SaVersionT){'B', 4, 1}, false, SA_AIS_ERR_VERSION);
    expect_version((SaVersionT){'B', 1, 1}, true, SA_AIS_ERR_VERSION);
}

KIT_CASE(CIN_05, "CIN-05", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "Initialize_4 accepts B.2 to B.4") {
    for (uint8_t major = 2; major <= 4; major++)
        expect_version((SaVersionT){'B', major, major < 4}, true, SA_AIS_OK);
}

KIT_CASE(CIN_06, "CIN-06", KIT_CLM | KIT_S | KIT_OF_BOTH, "Initialize refuses NULL") {
    KIT_EXPECT(CLM.Initialize(NULL, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(CLM.Initialize(&(uint64_t){0}, NULL, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(CIN_07, "CIN-07", KIT_CLM | KIT_S, "callbacks are optional") {
    KIT_OK(CLM.Initialize(&(uint64_t){0}, NULL, &(SaVersionT){'B', 1, 1}));
    KIT_OK(CLM.Initialize(&(uint64_t){0}, &(struct clm_callbacks){0}, &(SaVersionT){'B', 1, 1}));
}

KIT_CASE(CIN_08, "CIN-08", KIT_CLM | KIT_S, "each handle has its own descriptor") {
    uint64_t handles[] = {clm_initialize(), clm_initialize(), clm_initialize()};
    for (int i = 0; i < 3; i++)
        KIT_TRUE(clm_fd(handles[i]) != clm_fd(handles[(i + 1) % 3]), "different descriptors");
}

KIT_CASE(CFI_01, "CFI-01", KIT_CLM | KIT_S, "a handle is finalized once") {
    KIT_EXPECT(CLM.Finalize(clm_bad_handle(2)), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CFI_02, "CFI-02", KIT_CLM | KIT_S, "Finalize refuses bad handles") {
    KIT_EXPECT(CLM.Finalize(KIT_WILD), SA_AIS_ERR_BAD_HANDLE);
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.Finalize(clm_bad_handle(bad)), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CFI_04, "CFI-04", KIT_CLM | KIT_S, "Finalize closes the descriptor") {
    uint64_t handle = clm_initialize();
    int fd = (int)clm_fd(handle);
    KIT_OK(CLM.Finalize(handle));
    KIT_EXPECT_EQ_I64(fcntl(fd, F_GETFD), -1);
}

KIT_CASE(CDI_01, "CDI-01", KIT_CLM | KIT_S, "the descriptor stays the same") {
    uint64_t handle = clm_initialize();
    KIT_EXPECT_EQ_I64(clm_fd(handle), clm_fd(handle));
}

KIT_CASE(CDI_02, "CDI-02", KIT_CLM | KIT_S | KIT_OF_BOTH, "SelectionObjectGet refuses NULL and bad handles") {
    KIT_EXPECT(CLM.SelectionObjectGet(clm_initialize(), NULL), SA_AIS_ERR_INVALID_PARAM);
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.SelectionObjectGet(clm_bad_handle(bad), &(uint64_t){0}), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CDI_03, "CDI-03", KIT_CLM | KIT_S, "Dispatch refuses bad flags and bad handles") {
    KIT_EXPECT(CLM.Dispatch(clm_initialize(), 0), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(CLM.Dispatch(clm_initialize(), 4), SA_AIS_ERR_INVALID_PARAM);
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.Dispatch(clm_bad_handle(bad), SA_DISPATCH_ALL), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CDI_04, "CDI-04", KIT_CLM | KIT_S, "Dispatch with nothing pending returns") {
    KIT_OK(CLM.Dispatch(clm_initialize(), SA_DISPATCH_ONE));
    KIT_OK(CLM.Dispatch(clm_initialize(), SA_DISPATCH_ALL));
}

KIT_CASE(CDI_05, "CDI-05", KIT_CLM | KIT_S, "ALL runs every pending callback") {
    uint64_t handle = clm_initialize();
    for (SaInvocationT i = 1; i <= 3; i++)
        KIT_OK(CLM.ClusterNodeGetAsync(handle, i, CLM_LOCAL_NODE));
    clm_dispatch_until(handle, 3);
}

KIT_CASE(CDI_06, "CDI-06", KIT_CLM | KIT_S, "ONE runs one callback") {
    uint64_t handle = clm_initialize();
    for (SaInvocationT i = 1; i <= 3; i++)
        KIT_OK(CLM.ClusterNodeGetAsync(handle, i, CLM_LOCAL_NODE));
    for (int i = 1; i <= 3; i++) {
        KIT_TRUE(kit_poll_fd(clm_fd(handle), 10000), "a pending callback");
        KIT_OK(CLM.Dispatch(handle, SA_DISPATCH_ONE));
        KIT_EXPECT_EQ_I64(clm_seen.nodes, i);
    }
}

KIT_CASE(CDI_08, "CDI-08", KIT_CLM | KIT_S, "each handle gets its own callbacks") {
    uint64_t handle = clm_initialize();
    uint64_t other = clm_initialize();
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    KIT_OK(CLM.ClusterNodeGetAsync(other, 1, CLM_LOCAL_NODE));
    clm_dispatch_until(other, 1);
    KIT_EXPECT_EQ_I64(clm_seen.tracks, 0);
    clm_dispatch_until(handle, 2);
}
