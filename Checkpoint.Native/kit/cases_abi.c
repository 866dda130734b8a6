/* The binary interface itself: exports, the structures' layouts, widths (ais-ckpt 5.13, ABI-01 to 06, 16). */
#include "kit.h"

#define KIT_NAME_OF(name, parameters, arguments) "saCkpt" #name,
#define COMMON_NAMES KIT_COMMON_CALLS(KIT_NAME_OF) "saCkptSectionCreate"

KIT_CASE_REMARKED(ABI_01, "ABI-01", KIT_S | KIT_VACUOUS | KIT_OWN, KIT_DEFAULT_SECONDS,
                  "the library exports the functions of its family, under the family's version node, and nothing else", "reads the file and calls nothing") {
    if (kit_is_so3())
        KIT_EXPECT_EXPORTS("OPENAIS_CKPT_B.01.01", COMMON_NAMES);
    else
        KIT_EXPECT_EXPORTS("", COMMON_NAMES, KIT_EXTRA_CALLS(KIT_NAME_OF) "ncsCkptRegisterCkptArrivalCallback", "saAisNameLend", "saAisNameBorrow");
}

KIT_LEFT_OUT(ABI_02, "ABI-02", KIT_S, "sizes and offsets of the structures equal those of the .NET client",
             "the .NET client has no such structures; the headers are held to the standard's layouts and constants where the library is compiled "
             "(layouts_opensaf.c, layouts_openais.c)");

/* --- the descriptor on which the families differ */

#define CANARY 0xA5

/* StatusGet into an area full of canaries; F has one section of 5 bytes. */
static void status_into(unsigned char *area, size_t size, size_t at, size_t length) {
    struct kit_f f = KIT_F();
    kit_section(f.h, "s", "12345", 5);
    memset(area, CANARY, size);
    KIT_OK(K.CheckpointStatusGet(f.h, area + at));
    for (size_t i = 0; i < size; i++)
        if (i < at || i >= at + length)
            KIT_TRUE(area[i] == CANARY, "the byte at %ld of the descriptor, outside of it, untouched", (long)i - (long)at);
    SaUint32T sections;
    memcpy(&sections, area + at + 48, sizeof sections);
    KIT_EXPECT_EQ_U64(sections, 1);
    KIT_EXPECT_BYTES(area + at + 24, 4, &f.attributes.maxSections, 4);
    KIT_EXPECT_BYTES(area + at + 40, 8, &f.attributes.maxSectionIdSize, 8);
}

KIT_CASE(ABI_03, "ABI-03", KIT_S | KIT_B2, "StatusGet of the standard family writes 64 bytes, memoryUsed at 56, and no byte more") {
    _Alignas(16) unsigned char area[192];
    SaUint64T used;
    status_into(area, sizeof area, 64, 64);
    memcpy(&used, area + 64 + 56, sizeof used);
    KIT_EXPECT_EQ_U64(used, 5);
    status_into(kit_guarded(64), 64, 0, 64); /* a page that nobody may touch lies behind */
}

static void only_openais(void) {
    if (!kit_is_so3())
        kit_not_applicable("about libraries of the B.01.01 family (.so.3)");
}

KIT_CASE(ABI_04, "ABI-04", KIT_S | KIT_OF_OPENAIS, "StatusGet of the openais family writes 56 bytes, memoryUsed as 32 bits at 52, and no byte more") {
    only_openais();
    _Alignas(16) unsigned char area[192];
    SaUint32T used;
    status_into(area, sizeof area, 64, 56);
    memcpy(&used, area + 64 + 52, sizeof used);
    KIT_EXPECT_EQ_U64(used, 5);
    status_into(kit_guarded(56), 56, 0, 56);
}

KIT_CASE(ABI_05, "ABI-05", KIT_S | KIT_OF_OPENAIS, "SectionCreate of the openais family takes 32 bits of size and ignores what else the register holds") {
    only_openais();
    SaCkptSectionCreateStandardFn create = NULL;
    void *symbol = kit_vendor_symbol("saCkptSectionCreate");
    memcpy(&create, &symbol, sizeof create);
    struct kit_f f = KIT_F();
    SaCkptSectionIdT id = kit_id("s");
    SaCkptSectionCreationAttributesT attributes = {&id, SA_TIME_END};
    KIT_OK(create(f.h, &attributes, "12345", 0xFEEDFACE00000005));
    kit_expect_content(f.h, "s", "12345", 5);
}

KIT_LEFT_OUT(ABI_06, "ABI-06", KIT_S | KIT_OF_OPENAIS, "a program linked against an openais library loads without a message about versions",
             "needs a linker at hand: Checkpoint.Native/tests/openais-linked.sh, beside the kit");
KIT_LEFT_OUT(ABI_08, "ABI-08", KIT_S | KIT_OWN, "no finding under AddressSanitizer, UndefinedBehaviorSanitizer and valgrind",
             "not a case but a way to run all of them: tools/Checkpoint.Trials/conformance.sh with --asan or --valgrind");
KIT_LEFT_OUT(ABI_16, "ABI-16", KIT_S, "reserved", "the specification's list reserves the number and states no rule");
