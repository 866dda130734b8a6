/* Membership: queries for one node. */
#include "membership.h"

KIT_CASE(CNG_01, "CNG-01", KIT_CLM | KIT_S, "the local node is a member") {
    KIT_EXPECT_EQ_I64(clm_self(clm_initialize()).member, 1);
}

/* B.1 demands INVALID_PARAM, and later versions NOT_EXIST, which their libraries may also give to a B.1 client. */
static int unknown_node_error(void) {
    return kit_is_so3() ? SA_AIS_ERR_INVALID_PARAM : SA_AIS_ERR_NOT_EXIST;
}

KIT_CASE(CNG_03, "CNG-03", KIT_CLM | KIT_S, "an unknown id answers INVALID_PARAM in B.1, and NOT_EXIST in later versions") {
    int other = kit_is_ours() ? unknown_node_error() : SA_AIS_ERR_INVALID_PARAM;
    KIT_EXPECT_ANY(CLM.ClusterNodeGet(clm_initialize(), CLM_UNKNOWN_NODE, SA_TIME_MAX, &(struct clm_node){0}), unknown_node_error(), other);
    if (!kit_is_so3())
        KIT_EXPECT(CLM.ClusterNodeGet_4(clm_initialize_4(), CLM_UNKNOWN_NODE, SA_TIME_MAX, &(struct clm_node_4){0}), SA_AIS_ERR_NOT_EXIST);
}

KIT_CASE(CNG_05, "CNG-05", KIT_CLM | KIT_S | KIT_OF_OPENSAF, "id 0 answers INVALID_PARAM") {
    KIT_EXPECT(CLM.ClusterNodeGet(clm_initialize(), 0, SA_TIME_MAX, &(struct clm_node){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(CNG_06, "CNG-06", KIT_CLM | KIT_S | KIT_OF_BOTH, "NodeGet refuses NULL") {
    KIT_EXPECT(CLM.ClusterNodeGet(clm_initialize(), CLM_LOCAL_NODE, SA_TIME_MAX, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(CNG_07, "CNG-07", KIT_CLM | KIT_S | KIT_OWN, "timeout 0 is accepted") {
    KIT_OK(CLM.ClusterNodeGet(clm_initialize(), CLM_LOCAL_NODE, 0, &(struct clm_node){0}));
}

KIT_CASE(CNG_08, "CNG-08", KIT_CLM | KIT_S, "a negative timeout is refused, and a tiny one is not") {
    KIT_EXPECT(CLM.ClusterNodeGet(clm_initialize(), CLM_LOCAL_NODE, -1, &(struct clm_node){0}), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT_ANY(CLM.ClusterNodeGet(clm_initialize(), CLM_LOCAL_NODE, 1, &(struct clm_node){0}), SA_AIS_OK, SA_AIS_ERR_TIMEOUT);
}

KIT_CASE(CNG_09, "CNG-09", KIT_CLM | KIT_S, "NodeGet refuses bad handles") {
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.ClusterNodeGet(clm_bad_handle(bad), CLM_LOCAL_NODE, SA_TIME_MAX, &(struct clm_node){0}), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CNG_10, "CNG-10", KIT_CLM | KIT_S, "a node has 360 bytes, and 616 in B.4") {
    KIT_OK(CLM.ClusterNodeGet(clm_initialize(), CLM_LOCAL_NODE, SA_TIME_MAX, kit_guarded(360)));
    if (!kit_is_so3())
        KIT_OK(CLM.ClusterNodeGet_4(clm_initialize_4(), CLM_LOCAL_NODE, SA_TIME_MAX, kit_guarded(616)));
}

KIT_CASE(CNG_11, "CNG-11", KIT_CLM | KIT_S, "NodeGetAsync delivers what NodeGet returns") {
    uint64_t handle = clm_initialize();
    struct clm_node self = clm_self(handle);
    KIT_OK(CLM.ClusterNodeGetAsync(handle, KIT_WILD, CLM_LOCAL_NODE));
    clm_dispatch_until(handle, 1);
    KIT_EXPECT_EQ_I64(clm_seen.invocation, KIT_WILD);
    KIT_EXPECT_EQ_I64(clm_seen.node.id, self.id);
    KIT_EXPECT_EQ_I64(clm_seen.node.initial_view, self.initial_view);
    KIT_EXPECT_BYTES(clm_seen.node.name.value, clm_seen.node.name.length, self.name.value, self.name.length);
}

KIT_CASE(CNG_12, "CNG-12", KIT_CLM | KIT_S, "NodeGetAsync without its callback answers INIT") {
    KIT_EXPECT(CLM.ClusterNodeGetAsync(clm_initialize_deaf(), 1, CLM_LOCAL_NODE), SA_AIS_ERR_INIT);
}

KIT_CASE(CNG_13, "CNG-13", KIT_CLM | KIT_S, "an unknown id is reported once") {
    uint64_t handle = clm_initialize();
    bool is_pending = KIT_EXPECT_ANY(CLM.ClusterNodeGetAsync(handle, 1, CLM_UNKNOWN_NODE), SA_AIS_OK, unknown_node_error()) == SA_AIS_OK;
    clm_dispatch_until(handle, is_pending);
    KIT_EXPECT_EQ_I64(clm_seen.error, is_pending ? unknown_node_error() : 0);
    KIT_TRUE(!kit_poll_fd(clm_fd(handle), 100), "no further callback");
}

KIT_CASE(CNG_14, "CNG-14", KIT_CLM | KIT_S | KIT_OF_BOTH, "only the openais family accepts invocation 0") {
    KIT_EXPECT(CLM.ClusterNodeGetAsync(clm_initialize(), 0, CLM_LOCAL_NODE), kit_is_so3() ? SA_AIS_OK : SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(CNG_15, "CNG-15", KIT_CLM | KIT_S, "NodeGetAsync refuses bad handles") {
    CLM_EACH_BAD_HANDLE
        KIT_GIVEN("CNG-09", KIT_EXPECT(CLM.ClusterNodeGetAsync(clm_bad_handle(bad), 1, CLM_LOCAL_NODE), SA_AIS_ERR_BAD_HANDLE));
}

KIT_CASE(CNG_16, "CNG-16", KIT_CLM | KIT_S | KIT_OF_OPENSAF, "a node's name ends with a NUL") {
    struct clm_node self = clm_self(clm_initialize());
    KIT_EXPECT_EQ_I64(strnlen((const char *)self.name.value, SA_MAX_NAME_LENGTH), self.name.length);
}

KIT_CASE(CV4_02, "CV4-02", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "a function of the other version answers VERSION") {
    KIT_EXPECT(CLM.ClusterNodeGet(clm_initialize_4(), CLM_LOCAL_NODE, SA_TIME_MAX, &(struct clm_node){0}), SA_AIS_ERR_VERSION);
    KIT_EXPECT(CLM.ClusterNodeGet_4(clm_initialize(), CLM_LOCAL_NODE, SA_TIME_MAX, &(struct clm_node_4){0}), SA_AIS_ERR_VERSION);
    KIT_EXPECT(CLM.ClusterNotificationFree_4(clm_initialize(), &(struct clm_item_4){0}), SA_AIS_ERR_VERSION);
}
