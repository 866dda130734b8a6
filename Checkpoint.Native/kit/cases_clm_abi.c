/* Membership: the binary interface. */
#include <dlfcn.h>
#include <stdlib.h>

#include "membership.h"

#define NAME_OF(name) "saClm" #name

KIT_CASE_REMARKED(CAB_01, "CAB-01", KIT_CLM | KIT_S | KIT_B2 | KIT_VACUOUS | KIT_OF_OPENSAF, KIT_DEFAULT_SECONDS, "OpenSAF's flavour exports its 15 functions without a version",
                  "reads the file and calls nothing") {
    KIT_EXPECT_EXPORTS("", CLM_CALLS(NAME_OF), CLM_CALLS_4(NAME_OF), "saAisNameLend", "saAisNameBorrow");
}

KIT_CASE_REMARKED(CAB_02, "CAB-02", KIT_CLM | KIT_S | KIT_VACUOUS | KIT_OWN, KIT_DEFAULT_SECONDS, "the flavour of openais exports its 8 functions under its version node",
                  "reads the file and calls nothing") {
    if (!kit_is_so3())
        kit_not_applicable("about libraries of the openais family");
    KIT_EXPECT_EXPORTS("OPENAIS_CLM_B.01.01", CLM_CALLS(NAME_OF));
}

KIT_CASE(CAB_03, "CAB-03", KIT_CLM | KIT_S, "nodes, items and buffers have the standard's sizes and offsets") {
    uint64_t handle = clm_initialize();
    struct clm_buffer all = clm_current(handle);
    struct clm_buffer *buffer = kit_guarded_copy(&(struct clm_buffer){0, all.count, kit_guarded(all.count * 368UL)}, 24);
    struct clm_node node;
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, buffer));
    KIT_EXPECT_AT(buffer, 8, uint32_t, all.count);
    const char *last = (const char *)buffer->items + (all.count - 1) * 368UL;
    KIT_OK(CLM.ClusterNodeGet(handle, buffer->items[all.count - 1].node.id, SA_TIME_MAX, &node));
    KIT_EXPECT_AT(last, 0, uint32_t, node.id);
    KIT_EXPECT_AT(last, 4, int32_t, memchr(node.address.value, ':', node.address.length) != NULL ? 2 : 1);
    KIT_EXPECT_AT(last, 76, uint16_t, node.name.length);
    KIT_EXPECT_AT(last, 336, int32_t, 1);
    KIT_EXPECT_AT(last, 344, int64_t, node.boot);
    KIT_EXPECT_AT(last, 352, uint64_t, node.initial_view);
    KIT_EXPECT_AT(last, 360, int32_t, CLM_NO_CHANGE);
    if (kit_is_so3())
        return;
    void *wide = kit_guarded(616);
    KIT_OK(CLM.ClusterNodeGet_4(clm_initialize_4(), node.id, SA_TIME_MAX, wide));
    KIT_EXPECT_AT(wide, 76, uint16_t, node.name.length);
    KIT_EXPECT_AT(wide, 592, int32_t, 1);
    KIT_EXPECT_AT(wide, 600, int64_t, node.boot);
    KIT_EXPECT_AT(wide, 608, uint64_t, node.initial_view);
}

KIT_CASE_REMARKED(CAB_04, "CAB-04", KIT_CLM | KIT_S | KIT_OF_BOTH, KIT_DEFAULT_SECONDS, "a ctypes script loads the library without a message",
                  "linked programs need a linker: Checkpoint.Native/tests/install.sh") {
    kit_expect_python("import sys\nfrom ctypes import *\n"
                      "code = CDLL(sys.argv[1]).saClmInitialize(byref(c_uint64()), None, create_string_buffer(b'B\\1\\1'))\n"
                      "print('done' if code == 1 else 'Initialize answered %d' % code)\n", "");
}

KIT_CASE(CAB_05, "CAB-05", KIT_CLM | KIT_S | KIT_OWN, "libSaClm and libSaCkpt work in one process") {
    uint64_t handle = clm_initialize();
    KIT_TRUE(dlopen(kit_vendor_file(), RTLD_NOW | RTLD_GLOBAL) != NULL, "its symbols in the global scope");
    clm_load_checkpoints();
    struct kit_f f = KIT_F();
    kit_section(f.h, "s", "both", 4);
    KIT_EXPECT_EQ_I64(clm_self(handle).member, 1);
    KIT_OK(CLM.Finalize(handle));
    kit_expect_content(f.h, "s", "both", 4);
}

KIT_CASE(CAB_06, "CAB-06", KIT_CLM | KIT_S, "the callback for a node is the first of the two") {
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.ClusterNodeGetAsync(handle, 1, CLM_LOCAL_NODE));
    clm_dispatch_until(handle, 1);
    KIT_EXPECT_EQ_I64(clm_seen.nodes, 1);
}
