/* Membership: tracking while no node comes or goes. */
#include <stdlib.h>

#include "membership.h"

KIT_CASE(CTC_01, "CTC-01", KIT_CLM | KIT_S, "CURRENT allocates an array that free() takes") {
    KIT_TRUE(clm_current(clm_initialize()).items[0].node.id != 0, "a node in the array");
}

KIT_CASE(CTC_02, "CTC-02", KIT_CLM | KIT_S, "CURRENT leaves the rest of the caller's array alone") {
    uint64_t handle = clm_initialize();
    uint32_t members = clm_current(handle).count;
    struct clm_buffer buffer = {0, members + 1, kit_keep((members + 1) * sizeof *buffer.items)};
    buffer.items[members].node.id = 77;
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, &buffer));
    KIT_EXPECT_EQ_I64(buffer.count, members);
    KIT_EXPECT_EQ_I64(buffer.items[members].node.id, 77);
}

KIT_CASE(CTC_03, "CTC-03", KIT_CLM | KIT_S, "an array of the exact size is enough") {
    uint64_t handle = clm_initialize();
    struct clm_buffer buffer = clm_current(handle);
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, &buffer));
}

KIT_CASE(CTC_05, "CTC-05", KIT_CLM | KIT_S, "an array of no items answers INVALID_PARAM") {
    KIT_EXPECT(CLM.ClusterTrack(clm_initialize(), CLM_CURRENT, &(struct clm_buffer){.items = &(struct clm_item){.change = 0}}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(CTC_06, "CTC-06", KIT_CLM | KIT_S, "CURRENT without a buffer calls back with all members") {
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 1);
    KIT_EXPECT_EQ_I64(clm_seen.buffer.count, clm_current(handle).count);
    KIT_EXPECT_EQ_I64(clm_seen.members, clm_seen.buffer.count);
}

KIT_CASE(CTC_07, "CTC-07", KIT_CLM | KIT_S, "each CURRENT gets its callback") {
    uint64_t handle = clm_initialize();
    for (int i = 0; i < 5; i++)
        KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 5);
}

KIT_CASE(CTC_08, "CTC-08", KIT_CLM | KIT_S, "CURRENT without buffer and callback answers INIT") {
    KIT_EXPECT(CLM.ClusterTrack(clm_initialize_deaf(), CLM_CURRENT, NULL), SA_AIS_ERR_INIT);
}

KIT_CASE(CTC_09, "CTC-09", KIT_CLM | KIT_S, "CURRENT into an array needs no callback") {
    struct clm_buffer buffer = clm_current(clm_initialize());
    KIT_OK(CLM.ClusterTrack(clm_initialize_deaf(), CLM_CURRENT, &buffer));
}

KIT_CASE(CTC_10, "CTC-10", KIT_CLM | KIT_S, "CURRENT that allocates needs no callback") {
    KIT_EXPECT_EQ_I64(clm_current(clm_initialize_deaf()).count, clm_current(clm_initialize()).count);
}

KIT_CASE(CTC_11, "CTC-11", KIT_CLM | KIT_S, "no flags answer BAD_FLAGS") {
    KIT_EXPECT(CLM.ClusterTrack(clm_initialize(), 0, NULL), SA_AIS_ERR_BAD_FLAGS);
}

KIT_CASE(CTC_12, "CTC-12", KIT_CLM | KIT_S, "CHANGES and CHANGES_ONLY exclude each other") {
    uint64_t handle = clm_initialize();
    KIT_EXPECT(CLM.ClusterTrack(handle, 0xFF, NULL), SA_AIS_ERR_BAD_FLAGS);
    KIT_EXPECT(CLM.ClusterTrack(handle, CLM_CHANGES | CLM_CHANGES_ONLY, NULL), SA_AIS_ERR_BAD_FLAGS);
    KIT_EXPECT(CLM.ClusterTrack(handle, CLM_CURRENT | CLM_CHANGES | CLM_CHANGES_ONLY, NULL), SA_AIS_ERR_BAD_FLAGS);
}

KIT_CASE(CTC_13, "CTC-13", KIT_CLM | KIT_S, "an unknown flag answers BAD_FLAGS") {
    KIT_EXPECT(CLM.ClusterTrack(clm_initialize(), 0x41, NULL), SA_AIS_ERR_BAD_FLAGS);
}

KIT_CASE(CTC_14, "CTC-14", KIT_CLM | KIT_S, "Track refuses bad handles") {
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.ClusterTrack(clm_bad_handle(bad), CLM_CURRENT, NULL), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CTC_15, "CTC-15", KIT_CLM | KIT_S, "each current item is an unchanged member with a name and an address") {
    struct clm_buffer buffer = clm_current(clm_initialize());
    for (const struct clm_item *item = buffer.items; item < buffer.items + buffer.count; item++) {
        KIT_EXPECT_EQ_I64(item->change, CLM_NO_CHANGE);
        KIT_EXPECT_EQ_I64(item->node.member, 1);
        KIT_TRUE(item->node.name.length >= 1 && item->node.name.length <= 256, "a name of 1 to 256 bytes");
        KIT_TRUE(item->node.address.length >= 1 && item->node.address.length <= 64, "an address of 1 to 64 bytes");
    }
}

KIT_CASE(CTC_16, "CTC-16", KIT_CLM | KIT_S, "each node is listed once, the local one too") {
    uint64_t handle = clm_initialize();
    struct clm_buffer buffer = clm_current(handle);
    int own = 0;
    for (uint32_t i = 0; i < buffer.count; i++) {
        own += buffer.items[i].node.id == clm_self(handle).id;
        for (uint32_t j = 0; j < i; j++)
            KIT_TRUE(buffer.items[i].node.id != buffer.items[j].node.id, "different ids");
    }
    KIT_EXPECT_EQ_I64(own, 1);
}

KIT_CASE(CTC_17, "CTC-17", KIT_CLM | KIT_S, "buffer and callback have the same view number") {
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 1);
    KIT_EXPECT_EQ_I64(clm_seen.buffer.view, clm_current(handle).view);
}

KIT_CASE(CTC_19, "CTC-19", KIT_CLM | KIT_S, "the buffer is not used after the call") {
    uint64_t handle = clm_initialize();
    struct clm_buffer buffer = clm_current(handle);
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT | CLM_CHANGES, &buffer));
    kit_forbid(buffer.items);
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 1);
}

KIT_CASE(CTR_07, "CTR-07", KIT_CLM | KIT_S, "without CURRENT the buffer is ignored") {
    struct clm_buffer *buffer = kit_read_only_copy(kit_pattern(1, sizeof *buffer), sizeof *buffer);
    KIT_OK(CLM.ClusterTrack(clm_initialize(), CLM_CHANGES, buffer));
}

KIT_CASE(CTR_11, "CTR-11", KIT_CLM | KIT_S, "CHANGES without a callback answers INIT") {
    KIT_EXPECT(CLM.ClusterTrack(clm_initialize_deaf(), CLM_CHANGES, &(struct clm_buffer){0}), SA_AIS_ERR_INIT);
}

KIT_CASE(CTS_01, "CTS-01", KIT_CLM | KIT_S, "TrackStop ends either kind of tracking") {
    for (int flags = CLM_CHANGES; flags <= CLM_CHANGES_ONLY; flags *= 2) {
        uint64_t handle = clm_initialize();
        KIT_OK(CLM.ClusterTrack(handle, flags, NULL));
        KIT_OK(CLM.ClusterTrackStop(handle));
    }
}

KIT_CASE(CTS_02, "CTS-02", KIT_CLM | KIT_S, "a second TrackStop answers NOT_EXIST") {
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.ClusterTrack(handle, CLM_CHANGES, NULL));
    KIT_OK(CLM.ClusterTrackStop(handle));
    KIT_EXPECT(CLM.ClusterTrackStop(handle), SA_AIS_ERR_NOT_EXIST);
}

KIT_CASE(CTS_03, "CTS-03", KIT_CLM | KIT_S, "CURRENT alone starts no tracking") {
    uint64_t handle = clm_initialize();
    KIT_EXPECT(CLM.ClusterTrackStop(handle), SA_AIS_ERR_NOT_EXIST);
    clm_current(handle);
    KIT_EXPECT(CLM.ClusterTrackStop(handle), SA_AIS_ERR_NOT_EXIST);
}

KIT_CASE(CTS_04, "CTS-04", KIT_CLM | KIT_S | KIT_OF_OPENSAF, "TrackStop refuses bad handles") {
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.ClusterTrackStop(clm_bad_handle(bad)), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CTS_06, "CTS-06", KIT_CLM | KIT_S | KIT_OF_OPENSAF, "TrackStop keeps a pending node callback") {
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.ClusterTrack(handle, CLM_CHANGES, NULL));
    KIT_OK(CLM.ClusterNodeGetAsync(handle, 1, CLM_LOCAL_NODE));
    KIT_OK(CLM.ClusterTrackStop(handle));
    clm_dispatch_until(handle, 1);
}

KIT_CASE(CTS_07, "CTS-07", KIT_CLM | KIT_S, "tracking can start again") {
    uint64_t handle = clm_initialize();
    for (int i = 1; i <= 2; i++) {
        KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT | CLM_CHANGES, NULL));
        clm_dispatch_until(handle, i);
        KIT_OK(CLM.ClusterTrackStop(handle));
    }
}

KIT_CASE(CV4_01, "CV4-01", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "a buffer of the other version answers VERSION") {
    KIT_EXPECT(CLM.ClusterTrack(clm_initialize_4(), CLM_CURRENT, &(struct clm_buffer){0}), SA_AIS_ERR_VERSION);
    KIT_EXPECT(CLM.ClusterTrack_4(clm_initialize(), CLM_CURRENT, &(struct clm_buffer_4){0}), SA_AIS_ERR_VERSION);
}

KIT_CASE(CV4_03, "CV4-03", KIT_CLM | KIT_S | KIT_B2, "LOCAL lists only the local node") {
    struct clm_buffer_4 buffer = {0, 1, kit_guarded(sizeof *buffer.items)};
    KIT_OK(CLM.ClusterTrack_4(clm_initialize_4(), CLM_CURRENT | CLM_LOCAL, &buffer));
    KIT_EXPECT_EQ_I64(buffer.items->node.id, clm_self(clm_initialize()).id);
    KIT_EXPECT_EQ_I64(buffer.items->change, CLM_NO_CHANGE);
}

KIT_CASE(CV4_04, "CV4-04", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "a flag of B.4 alone answers BAD_FLAGS") {
    for (int flags = CLM_LOCAL; flags <= CLM_VALIDATE_STEP; flags *= 2)
        KIT_EXPECT(CLM.ClusterTrack_4(clm_initialize_4(), flags, NULL), SA_AIS_ERR_BAD_FLAGS);
}

KIT_CASE(CV4_05, "CV4-05", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "NotificationFree_4 takes any block of malloc") {
    uint64_t handle = clm_initialize_4();
    struct clm_buffer_4 buffer = {0};
    KIT_OK(CLM.ClusterTrack_4(handle, CLM_CURRENT, &buffer));
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.ClusterNotificationFree_4(clm_bad_handle(bad), buffer.items), SA_AIS_ERR_BAD_HANDLE);
    KIT_OK(CLM.ClusterNotificationFree_4(handle, buffer.items));
    KIT_OK(CLM.ClusterNotificationFree_4(handle, malloc(sizeof *buffer.items)));
    KIT_EXPECT(CLM.ClusterNotificationFree_4(handle, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(CV4_06, "CV4-06", KIT_CLM | KIT_S | KIT_B2 | KIT_OF_OPENSAF, "Response_4 refuses what nobody asked for") {
    uint64_t handle = clm_initialize_4();
    KIT_EXPECT(CLM.Response_4(handle, 0, 1), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(CLM.Response_4(handle, 1, 0), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(CLM.Response_4(handle, 1, 4), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(CLM.Response_4(handle, 1, 1), SA_AIS_ERR_INVALID_PARAM);
    CLM_EACH_BAD_HANDLE
        KIT_EXPECT(CLM.Response_4(clm_bad_handle(bad), 1, 1), SA_AIS_ERR_BAD_HANDLE);
}

KIT_CASE(CV4_16, "CV4-16", KIT_CLM | KIT_S | KIT_B2 | KIT_OWN, "the root cause is a node's name or empty") {
    uint64_t handle = clm_initialize_4();
    KIT_OK(CLM.ClusterTrack_4(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 1);
    KIT_TRUE(clm_seen.cause.length == 0 || memcmp(clm_seen.cause.value, "safNode=", 8) == 0, "safNode=..., or nothing");
}
