/* A.01.01: writes and reads. */
#include "linuxha.h"

KIT_CASE(AWR_01, "AWR-01", KIT_A01 | KIT_S, "a good Write leaves the index alone") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    unsigned long index = 121;
    KIT_OK(HA.CheckpointWrite(&f.h, ha_element("a", 20, 0), 1, &index));
    KIT_EXPECT_EQ_I64(index, 121);
}

KIT_CASE(AWR_02, "AWR-02", KIT_A01 | KIT_S, "the index is optional") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.CheckpointWrite(&f.h, ha_element("a", 20, 0), 1, NULL));
    ha_expect(&f.h, "a", HA_DATA, 20);
}

KIT_CASE(AWR_03, "AWR-03", KIT_A01 | KIT_S, "the default section takes data beside named ones") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.CheckpointWrite(&f.h, ha_element("", 20, 0), 1, NULL));
    ha_expect(&f.h, "", HA_DATA, 20);
}

KIT_CASE(AWR_04, "AWR-04", KIT_A01 | KIT_S, "Write to an absent section answers INVALID_PARAM, with an index of 8 bytes") {
    struct ha_f f = ha_fixture();
    unsigned long index = ~0UL;
    KIT_EXPECT(HA.CheckpointWrite(&f.h, ha_element("a", 1, 0), 1, &index), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT_EQ_I64(index, 0);
}

KIT_CASE(AWR_05, "AWR-05", KIT_A01 | KIT_S, "a bad element changes nothing") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    struct ha_element bad[] = {{*ha_id("a"), NULL, 1, 0, 0}, *ha_element("a", -1, 0), *ha_element("a", 101, 0), *ha_element("a", 14, 87)};
    for (int i = 0; i < 4; i++)
        HA_REFUSED(HA.CheckpointWrite(&f.h, &bad[i], 1, NULL));
    ha_expect(&f.h, "a", HA_DATA, 14);
    KIT_OK(HA.CheckpointWrite(&f.h, ha_element("a", 14, 86), 1, NULL));
}

KIT_CASE(AWR_06, "AWR-06", KIT_A01 | KIT_S, "Write needs an element") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointWrite(&f.h, NULL, 1, NULL), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.CheckpointWrite(&f.h, ha_element("", 1, 0), 0, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AWR_07, "AWR-07", KIT_A01 | KIT_S, "a reader cannot write") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointWrite(ha_open(&f, HA_READ), ha_element("", 1, 0), 1, NULL), SA_AIS_ERR_ACCESS);
}

KIT_CASE(AWR_08, "AWR-08", KIT_A01 | KIT_S, "Write refuses a deleted section and bad handles") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.SectionDelete(&f.h, ha_id("a")));
    HA_REFUSED(HA.CheckpointWrite(&f.h, ha_element("a", 1, 0), 1, NULL));
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.CheckpointWrite(ha_bad_checkpoint(bad), ha_element("", 1, 0), 1, NULL), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AWR_09, "AWR-09", KIT_A01 | KIT_S, "nothing after a bad element is applied") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    unsigned long index = 0;
    struct ha_element vector[] = {*ha_element("", 1, 0), *ha_element("b", 1, 0), *ha_element("a", 20, 0)};
    KIT_EXPECT(HA.CheckpointWrite(&f.h, vector, 3, &index), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT_EQ_I64(index, 1);
    ha_expect(&f.h, "a", HA_DATA, 14);
}

KIT_CASE(AWR_10, "AWR-10", KIT_A01 | KIT_S, "a gap reads as zeros") {
    struct ha_f f = ha_fixture();
    char expected[8] = {0};
    memcpy(expected + 5, HA_DATA, 3);
    KIT_OK(HA.CheckpointWrite(&f.h, ha_element("", 3, 5), 1, NULL));
    ha_expect(&f.h, "", expected, 8);
}

KIT_CASE(AOW_01, "AOW-01", KIT_A01 | KIT_S, "Overwrite sets the size") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    const int sizes[] = {3, 100, 7};
    for (int i = 0; i < 3; i++) {
        KIT_OK(HA.SectionOverwrite(&f.h, ha_id(i < 2 ? "a" : ""), HA_DATA, sizes[i]));
        ha_expect(&f.h, i < 2 ? "a" : "", HA_DATA, (size_t)sizes[i]);
    }
}

KIT_CASE(AOW_02, "AOW-02", KIT_A01 | KIT_S, "Overwrite refuses bad data and readers") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    HA_REFUSED(HA.SectionOverwrite(&f.h, ha_id("a"), NULL, 1));
    HA_REFUSED(HA.SectionOverwrite(&f.h, ha_id("a"), HA_DATA, -1));
    HA_REFUSED(HA.SectionOverwrite(&f.h, ha_id("a"), HA_DATA, 101));
    KIT_EXPECT(HA.SectionOverwrite(ha_open(&f, HA_READ), ha_id("a"), HA_DATA, 1), SA_AIS_ERR_ACCESS);
    KIT_OK(HA.SectionOverwrite(&f.h, ha_id("a"), HA_DATA, 100));
}

KIT_CASE(AOW_03, "AOW-03", KIT_A01 | KIT_S, "Overwrite of an absent section answers INVALID_PARAM") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.SectionDelete(&f.h, ha_id("a")));
    KIT_EXPECT(HA.SectionOverwrite(&f.h, ha_id("a"), HA_DATA, 1), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.SectionOverwrite(&f.h, ha_id("b"), HA_DATA, 1), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ARE_01, "ARE-01", KIT_A01 | KIT_S, "Read fills a buffer of the exact size") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    struct ha_element element = {*ha_id("a"), kit_guarded(14), 14, 0, 0};
    KIT_OK(HA.CheckpointRead(&f.h, &element, 1, NULL));
    KIT_EXPECT_BYTES(element.data, (size_t)element.read_size, HA_DATA, 14);
}

KIT_CASE(ARE_02, "ARE-02", KIT_A01 | KIT_S, "a buffer may be larger than any section") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    struct ha_element *element = ha_element("a", 101, 0);
    KIT_OK(HA.CheckpointRead(&f.h, element, 1, NULL));
    KIT_EXPECT_EQ_I64(element->read_size, 14);
}

KIT_CASE(ARE_03, "ARE-03", KIT_A01 | KIT_S, "Read refuses an offset outside the section") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    HA_REFUSED(HA.CheckpointRead(&f.h, ha_element("a", 1, -1), 1, NULL));
    HA_REFUSED(HA.CheckpointRead(&f.h, ha_element("a", 1, 101), 1, NULL));
}

KIT_CASE(ARE_05, "ARE-05", KIT_A01 | KIT_S, "Read needs a buffer, and survives a negative size") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(HA.CheckpointRead(&f.h, &(struct ha_element){*ha_id("a"), NULL, 1, 0, 0}, 1, NULL), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT_ANY(HA.CheckpointRead(&f.h, ha_element("a", -1, 0), 1, NULL), SA_AIS_OK, SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ARE_06, "ARE-06", KIT_A01 | KIT_S, "a Read of no bytes answers FAILED_OPERATION") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(HA.CheckpointRead(&f.h, ha_element("", 1, 0), 1, NULL), HA_FAILED_OPERATION);
    KIT_EXPECT(HA.CheckpointRead(&f.h, ha_element("a", 1, 14), 1, NULL), HA_FAILED_OPERATION);
}

KIT_CASE(ARE_07, "ARE-07", KIT_A01 | KIT_S, "Read needs the mode READ") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT(HA.CheckpointRead(ha_open(&f, HA_WRITE), ha_element("a", 1, 0), 1, NULL), SA_AIS_ERR_ACCESS);
}

KIT_CASE(ARE_08, "ARE-08", KIT_A01 | KIT_S, "Read of an absent section answers NOT_EXIST") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.SectionDelete(&f.h, ha_id("a")));
    KIT_EXPECT(HA.CheckpointRead(&f.h, ha_element("a", 1, 0), 1, NULL), SA_AIS_ERR_NOT_EXIST);
    KIT_EXPECT(HA.CheckpointRead(&f.h, ha_element("b", 1, 0), 1, NULL), SA_AIS_ERR_NOT_EXIST);
}
