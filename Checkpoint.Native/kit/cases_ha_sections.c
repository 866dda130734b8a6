/* A.01.01: sections, their expiration, and iterators. */
#include <stdlib.h>

#include "linuxha.h"

/* Sections a and b expire in two hours, c in a day, d and e never. */
static int iterate_five(SaCkptSectionsChosenT chosen, SaTimeT time) {
    struct ha_f f = ha_fixture();
    int iterator = 0;
    for (char id[] = "a"; *id <= 'e'; ++*id)
        KIT_OK(ha_create(&f.h, id, *id > 'c' ? SA_TIME_END : kit_now() + (*id == 'c' ? 24 : 2) * SA_TIME_ONE_HOUR));
    KIT_OK(HA.SectionIteratorInitialize(&f.h, chosen, time, &iterator));
    return iterator;
}

/* In any order. A dot is the default section. */
static void expect_ids(int iterator, const char *ids) {
    char *left = kit_guarded_copy(ids, strlen(ids) + 1);
    struct ha_descriptor *section = kit_guarded(sizeof *section);
    for (size_t i = 0; i < strlen(ids); i++) {
        KIT_OK(HA.SectionIteratorNext(&iterator, section));
        char *found = strchr(left, section->id.length == 0 ? '.' : *(char *)section->id.bytes);
        if (found == NULL)
            kit_fail(ids, "another section, or one twice");
        KIT_EXPECT_EQ_I64(section->size, *found == '.' ? 0 : 14);
        *found = '-';
        free(section->id.bytes);
    }
    for (int i = 0; i < 2; i++)
        KIT_EXPECT(HA.SectionIteratorNext(&iterator, section), SA_AIS_ERR_NOT_EXIST);
    KIT_OK(HA.SectionIteratorFinalize(&iterator));
}

KIT_CASE(ASC_01, "ASC-01", KIT_A01 | KIT_S, "a section holds its initial data, and a NUL is part of its id") {
    struct ha_f f = ha_fixture();
    struct ha_element element = {{(char[]){"12"}, 3}, kit_guarded(14), 14, 0, 0};
    KIT_OK(HA.SectionCreate(&f.h, &(struct ha_creation){&element.id, SA_TIME_END}, HA_DATA, 14));
    KIT_OK(HA.CheckpointRead(&f.h, &element, 1, NULL));
    KIT_EXPECT_BYTES(element.data, (size_t)element.read_size, HA_DATA, 14);
}

KIT_CASE(ASC_02, "ASC-02", KIT_A01 | KIT_S, "initial data may be NULL only with size 0") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.SectionCreate(&f.h, &(struct ha_creation){ha_id("a"), SA_TIME_END}, NULL, 5), SA_AIS_ERR_INVALID_PARAM);
    KIT_OK(HA.SectionCreate(&f.h, &(struct ha_creation){ha_id("a"), SA_TIME_END}, NULL, 0));
}

KIT_CASE(ASC_04, "ASC-04", KIT_A01 | KIT_S, "too much initial data answers FAILED_OPERATION") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.SectionCreate(&f.h, &(struct ha_creation){ha_id("a"), SA_TIME_END}, HA_DATA, 101), HA_FAILED_OPERATION);
    KIT_OK(HA.SectionCreate(&f.h, &(struct ha_creation){ha_id("a"), SA_TIME_END}, HA_DATA, 100));
}

KIT_CASE(ASC_05, "ASC-05", KIT_A01 | KIT_S, "SectionCreate refuses missing attributes and half an id") {
    struct ha_f f = ha_fixture();
    struct ha_id *ids[] = {NULL, &(struct ha_id){NULL, 1}, &(struct ha_id){&f, 0}};
    KIT_EXPECT(HA.SectionCreate(&f.h, NULL, HA_DATA, 1), SA_AIS_ERR_INVALID_PARAM);
    for (int i = 0; i < 3; i++)
        KIT_EXPECT(HA.SectionCreate(&f.h, &(struct ha_creation){ids[i], SA_TIME_END}, HA_DATA, 1), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ASC_06, "ASC-06", KIT_A01 | KIT_S, "a generated id names its section") {
    struct ha_f f = ha_fixture();
    struct ha_id id = {0};
    KIT_OK(HA.SectionCreate(&f.h, &(struct ha_creation){&id, SA_TIME_END}, HA_DATA, 1));
    KIT_OK(HA.SectionDelete(&f.h, &id));
    free(id.bytes);
}

KIT_CASE(ASC_07, "ASC-07", KIT_A01 | KIT_S | KIT_OWN, "generated ids differ") {
    struct ha_f f = ha_fixture();
    f.name = ha_name();
    f.attributes.max_sections = 21;
    const int *h = ha_open(&f, HA_ALL_MODES);
    for (int i = 0; i < 20; i++) {
        struct ha_id id = {0};
        KIT_OK(HA.SectionCreate(h, &(struct ha_creation){&id, SA_TIME_END}, HA_DATA, 1));
        free(id.bytes);
    }
    KIT_EXPECT_EQ_I64(ha_status(h).sections, 21);
}

KIT_CASE(ASC_08, "ASC-08", KIT_A01 | KIT_S, "an existing id answers EXIST") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(ha_create(&f.h, "a", SA_TIME_END), SA_AIS_ERR_EXIST);
}

KIT_CASE(ASC_09, "ASC-09", KIT_A01 | KIT_S, "a section cannot expire in the past") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(ha_create(&f.h, "b", kit_now() - SA_TIME_ONE_HOUR), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ASC_10, "ASC-10", KIT_A01 | KIT_S, "a reader cannot create sections") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(ha_create(ha_open(&f, HA_READ), "a", SA_TIME_END), SA_AIS_ERR_ACCESS);
}

KIT_CASE(ASC_11, "ASC-11", KIT_A01 | KIT_S, "the default section counts against maxSections") {
    struct ha_f f = ha_fixture();
    for (char id[] = "1"; *id <= '9'; ++*id)
        KIT_OK(ha_create(&f.h, id, SA_TIME_END));
    KIT_EXPECT(ha_create(&f.h, "10", SA_TIME_END), HA_FAILED_OPERATION);
}

KIT_CASE(ASC_12, "ASC-12", KIT_A01 | KIT_S, "an id above maxSectionIdSize is refused") {
    struct ha_f f = ha_fixture();
    HA_REFUSED(ha_create(&f.h, "12345678901", SA_TIME_END));
}

KIT_CASE(ASC_13, "ASC-13", KIT_A01 | KIT_S, "SectionCreate refuses bad handles") {
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(ha_create(ha_bad_checkpoint(bad), "a", SA_TIME_END), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ASD_01, "ASD-01", KIT_A01 | KIT_S, "a section is deleted once") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.SectionDelete(&f.h, ha_id("a")));
    KIT_EXPECT(HA.SectionDelete(&f.h, ha_id("a")), SA_AIS_ERR_NOT_EXIST);
}

KIT_CASE(ASD_02, "ASD-02", KIT_A01 | KIT_S, "SectionDelete refuses the default section and NULL") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.SectionDelete(&f.h, ha_id("")), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.SectionDelete(&f.h, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ASD_03, "ASD-03", KIT_A01 | KIT_S, "SectionDelete refuses readers and bad handles") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(HA.SectionDelete(ha_open(&f, HA_READ), ha_id("a")), SA_AIS_ERR_ACCESS);
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.SectionDelete(ha_bad_checkpoint(bad), ha_id("a")), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AEX_01, "AEX-01", KIT_A01 | KIT_S, "a reader may set an expiration") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.SectionExpirationTimeSet(ha_open(&f, HA_READ), ha_id("a"), kit_now() + 24 * SA_TIME_ONE_HOUR));
}

KIT_CASE(AEX_02, "AEX-02", KIT_A01 | KIT_S, "ExpirationTimeSet refuses the past, the default section and an absent one") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(HA.SectionExpirationTimeSet(&f.h, ha_id("a"), kit_now() - SA_TIME_ONE_HOUR), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.SectionExpirationTimeSet(&f.h, ha_id(""), kit_now() + SA_TIME_ONE_HOUR), SA_AIS_ERR_INVALID_PARAM);
    HA_REFUSED(HA.SectionExpirationTimeSet(&f.h, ha_id("b"), kit_now() + SA_TIME_ONE_HOUR));
}

KIT_CASE(AEX_03, "AEX-03", KIT_A01 | KIT_S | KIT_T | KIT_OWN, "a section expires") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.SectionExpirationTimeSet(&f.h, ha_id("a"), kit_now() + 2 * SA_TIME_ONE_SECOND));
    KIT_TRUE(KIT_WAIT(ha_status(&f.h).sections == 1, 4000), "only the default section");
}

KIT_CASE(AIT_01, "AIT-01", KIT_A01 | KIT_S, "iterators answer INIT before the first Initialize") {
    KIT_EXPECT(HA.SectionIteratorInitialize(&(int){1}, SA_CKPT_SECTIONS_ANY, 0, &(int){0}), SA_AIS_ERR_INIT);
    KIT_EXPECT(HA.SectionIteratorNext(&(int){1}, &(struct ha_descriptor){0}), SA_AIS_ERR_INIT);
    KIT_EXPECT(HA.SectionIteratorFinalize(&(int){1}), SA_AIS_ERR_INIT);
}

KIT_CASE(AIT_02, "AIT-02", KIT_A01 | KIT_S, "IteratorNext refuses NULL and a wild iterator") {
    int iterator = iterate_five(SA_CKPT_SECTIONS_ANY, 0);
    KIT_EXPECT(HA.SectionIteratorNext(NULL, &(struct ha_descriptor){0}), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.SectionIteratorNext(&iterator, NULL), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.SectionIteratorNext(&(int){-1}, &(struct ha_descriptor){0}), SA_AIS_ERR_NOT_EXIST);
}

KIT_CASE(AIT_03, "AIT-03", KIT_A01 | KIT_S, "ANY gives every section, then NOT_EXIST") {
    expect_ids(iterate_five(SA_CKPT_SECTIONS_ANY, 0), ".abcde");
}

KIT_CASE(AIT_04, "AIT-04", KIT_A01 | KIT_S, "FOREVER gives those that never expire") {
    expect_ids(iterate_five(SA_CKPT_SECTIONS_FOREVER, 0), ".de");
}

KIT_CASE(AIT_05, "AIT-05", KIT_A01 | KIT_S, "LEQ and GEQ give only sections that expire") {
    expect_ids(iterate_five(SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME, kit_now() + 3 * SA_TIME_ONE_HOUR), "ab");
    expect_ids(iterate_five(SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME, kit_now() + 3 * SA_TIME_ONE_HOUR), "c");
}

KIT_CASE(AIT_06, "AIT-06", KIT_A01 | KIT_S, "LEQ takes a past time, and GEQ does not") {
    struct ha_f f = ha_fixture();
    expect_ids(iterate_five(SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME, 1), "");
    KIT_EXPECT(HA.SectionIteratorInitialize(&f.h, SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME, 1, &(int){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AIT_08, "AIT-08", KIT_A01 | KIT_S, "an iterator is finalized once") {
    int iterator = iterate_five(SA_CKPT_SECTIONS_ANY, 0);
    KIT_OK(HA.SectionIteratorFinalize(&iterator));
    HA_REFUSED(HA.SectionIteratorFinalize(&iterator));
    HA_REFUSED(HA.SectionIteratorFinalize(&(int){-1}));
}

KIT_CASE(AIT_09, "AIT-09", KIT_A01 | KIT_S | KIT_OWN, "a copy of an iterator works") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    int *original = kit_guarded(sizeof *original);
    KIT_OK(HA.SectionIteratorInitialize(&f.h, SA_CKPT_SECTIONS_ANY, 0, original));
    int copy = *original;
    kit_forbid(original);
    expect_ids(copy, ".a");
}
