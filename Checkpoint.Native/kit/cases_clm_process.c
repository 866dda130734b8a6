/* Membership: threads, processes and memory. */
#include <malloc.h>
#include <stdlib.h>

#include "membership.h"

static uint64_t handle;
static atomic_int asked, answered, answers[7];

static void on_node(SaInvocationT invocation, const struct clm_node *node, SaAisErrorT error) {
    KIT_TRUE(error == SA_AIS_OK && node->member && invocation < 7, "the local node, with its invocation");
    answers[invocation]++;
    answered++;
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_track(const struct clm_buffer *buffer, uint32_t members, SaAisErrorT error) {
    (void)buffer, (void)members, (void)error;
    KIT_OK(CLM.ClusterTrack(handle, CLM_CHANGES, NULL));
    KIT_OK(CLM.ClusterTrackStop(handle));
    clm_seen.tracks++;
}

static void initialize(void) {
    KIT_OK(CLM.Initialize(&handle, &(struct clm_callbacks){on_node, on_track}, &(SaVersionT){'B', 1, 1}));
}

static void *block(void *code) {
    *(SaAisErrorT *)code = CLM.Dispatch(handle, SA_DISPATCH_BLOCKING);
    return NULL;
}

static void *ask_thrice(void *unused) {
    for (int i = 0; i < 3; i++)
        KIT_OK(CLM.ClusterNodeGetAsync(handle, ++asked, CLM_LOCAL_NODE));
    return unused;
}

KIT_CASE(CFI_03, "CFI-03", KIT_CLM | KIT_S, "Finalize ends BLOCKING in another thread") {
    SaAisErrorT code = 0;
    initialize();
    struct kit_thread *thread = kit_thread_start(block, &code);
    ask_thrice(NULL);
    KIT_TRUE(KIT_WAIT(answered == 3, 10000), "three callbacks");
    KIT_OK(CLM.Finalize(handle));
    kit_thread_join(thread, 5000);
    /* The standard leaves open what it returns. */
    if (kit_is_ours())
        KIT_EXPECT_CODE(code, SA_AIS_OK);
}

KIT_ROLE(clm_tracker) {
    KIT_OK(CLM.ClusterTrack(clm_initialize(), CLM_CURRENT | CLM_CHANGES, NULL));
    kit_say("tracking");
    kit_hear();
}

KIT_CASE(CFI_05, "CFI-05", KIT_CLM | KIT_P, "the death of a tracking process disturbs no other") {
    handle = clm_initialize();
    struct kit_peer *peer = kit_peer_start_plain("clm_tracker");
    kit_peer_expect_line(peer, "tracking");
    kit_peer_kill(peer);
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 1);
    KIT_EXPECT_EQ_I64(clm_seen.members, clm_current(clm_initialize()).count);
}

KIT_CASE(CDI_07, "CDI-07", KIT_CLM | KIT_S, "with several threads asking and dispatching, each callback comes once") {
    SaAisErrorT codes[2];
    initialize();
    struct kit_thread *threads[] = {kit_thread_start(block, &codes[0]), kit_thread_start(block, &codes[1]), kit_thread_start(ask_thrice, NULL)};
    ask_thrice(NULL);
    KIT_TRUE(KIT_WAIT(answered >= 6, 10000), "six callbacks");
    KIT_OK(CLM.Finalize(handle));
    for (int i = 0; i < 3; i++)
        kit_thread_join(threads[i], 5000);
    for (int i = 1; i <= 6; i++)
        KIT_EXPECT_EQ_I64(answers[i], 1);
}

KIT_CASE(CDI_09, "CDI-09", KIT_CLM | KIT_S, "Track and TrackStop work inside a callback") {
    initialize();
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    clm_dispatch_until(handle, 1);
}

KIT_CASE_WITHIN(CTC_20, "CTC-20", KIT_CLM | KIT_S | KIT_OWN, 60, "10,000 allocated lists that are freed leave no memory behind") {
    initialize();
    size_t before = mallinfo2().uordblks;
    for (int i = 0; i < 10000; i++) {
        struct clm_buffer buffer = {0};
        KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, &buffer));
        free(buffer.items);
    }
    KIT_TRUE(mallinfo2().uordblks < before + 150000, "a heap of about %zu bytes, not %zu", before, mallinfo2().uordblks);
}
