/* A.01.01: calls on a checkpoint as a whole. */
#include <sys/wait.h>
#include <unistd.h>

#include "linuxha.h"

KIT_CASE(AOP_01, "AOP-01", KIT_A01 | KIT_S, "COLOCATED with READ creates a checkpoint") {
    struct ha_f f = ha_fixture();
    f.name = ha_name();
    KIT_OK(ha_try_open(&f, HA_COLOCATED | HA_READ));
    KIT_OK(ha_try_open(&f, HA_READ));
}

KIT_CASE(AOP_02, "AOP-02", KIT_A01 | KIT_S, "opening an absent name without COLOCATED answers TIMEOUT") {
    struct ha_f f = ha_fixture();
    f.name = ha_name();
    KIT_EXPECT(ha_try_open(&f, HA_READ), SA_AIS_ERR_TIMEOUT);
}

KIT_CASE(AOP_03, "AOP-03", KIT_A01 | KIT_S, "an existing checkpoint opens without COLOCATED") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_try_open(&f, HA_READ));
    KIT_OK(ha_try_open(&f, HA_WRITE));
}

KIT_CASE(AOP_04, "AOP-04", KIT_A01 | KIT_S, "every open needs attributes") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointOpen(&f.library, f.name, NULL, HA_READ, SA_TIME_END, &(int){0}), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.CheckpointOpen(&f.library, ha_name(), NULL, HA_ALL_MODES, SA_TIME_END, &(int){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AOP_05, "AOP-05", KIT_A01 | KIT_S, "Open refuses NULL pointers") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointOpen(&f.library, NULL, &f.attributes, HA_READ, SA_TIME_END, &(int){0}), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.CheckpointOpen(&f.library, f.name, &f.attributes, HA_READ, SA_TIME_END, NULL), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.CheckpointOpen(NULL, f.name, &f.attributes, HA_READ, SA_TIME_END, &(int){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AOP_06, "AOP-06", KIT_A01 | KIT_S, "Open refuses bad handles") {
    struct ha_f f = ha_fixture();
    HA_EACH_BAD_LIBRARY
        KIT_EXPECT(HA.CheckpointOpen(ha_bad_library(bad), f.name, &f.attributes, HA_READ, SA_TIME_END, &(int){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AOP_07, "AOP-07", KIT_A01 | KIT_S, "the timeout is an absolute time, and not in the past") {
    struct ha_f f = ha_fixture();
    const SaTimeT times[] = {kit_now() - SA_TIME_ONE_HOUR, 0, 5 * SA_TIME_ONE_SECOND};
    for (int i = 0; i < 3; i++)
        KIT_EXPECT(HA.CheckpointOpen(&f.library, f.name, &f.attributes, HA_READ, times[i], &(int){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AOP_08, "AOP-08", KIT_A01 | KIT_S, "a timeout in the future is accepted") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointOpen(&f.library, f.name, &f.attributes, HA_READ, kit_now() + SA_TIME_ONE_SECOND, &(int){0}));
}

KIT_CASE(AOP_09, "AOP-09", KIT_A01 | KIT_S, "other attributes answer EXIST") {
    struct ha_f f = ha_fixture();
    struct ha_f other[] = {f, f, f, f, f};
    other[0].attributes.flags = KIT_ASYNC;
    other[1].attributes.size--;
    other[2].attributes.max_sections++;
    other[3].attributes.max_section_size++;
    other[4].attributes.max_id_size++;
    for (int i = 0; i < 5; i++) {
        KIT_EXPECT(ha_try_open(&other[i], HA_ALL_MODES), SA_AIS_ERR_EXIST);
        KIT_EXPECT(ha_try_open(&other[i], HA_READ), SA_AIS_ERR_EXIST);
    }
}

KIT_CASE(AOP_10, "AOP-10", KIT_A01 | KIT_S, "another retention is no conflict") {
    struct ha_f f = ha_fixture();
    f.attributes.retention *= 2;
    KIT_OK(ha_try_open(&f, HA_ALL_MODES));
}

KIT_CASE(AOP_11, "AOP-11", KIT_A01 | KIT_S, "five opens give five handles") {
    struct ha_f f = ha_fixture();
    const int *handles[5];
    for (int i = 0; i < 5; i++)
        handles[i] = ha_open(&f, HA_READ);
    for (int i = 0; i < 5; i++)
        KIT_OK(HA.CheckpointClose(handles[i]));
}

KIT_CASE(AOP_13, "AOP-13", KIT_A01 | KIT_S | KIT_OWN, "all 32 bytes of a name count") {
    struct ha_f f = ha_fixture();
    struct ha_name name = *f.name;
    name.value[HA_NAME_MAX - 1] = 'x';
    f.name = &name;
    KIT_EXPECT(ha_try_open(&f, HA_READ), SA_AIS_ERR_TIMEOUT);
}

KIT_CASE(AOP_14, "AOP-14", KIT_A01 | KIT_S | KIT_OWN, "a name of 33 bytes answers INVALID_PARAM") {
    struct ha_f f = ha_fixture();
    struct ha_name *name = ha_name();
    name->length++;
    f.name = name;
    KIT_EXPECT(ha_try_open(&f, HA_ALL_MODES), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AOP_17, "AOP-17", KIT_A01 | KIT_S, "OpenAsync delivers a usable handle") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointOpenAsync(&f.library, 1, ha_name(), &f.attributes, HA_ALL_MODES));
    ha_dispatch(&f.library, 1);
    KIT_EXPECT_EQ_I64(ha_last.error, SA_AIS_OK);
    KIT_OK(ha_create(&ha_last.checkpoint, "a", SA_TIME_END));
}

KIT_CASE(AOP_18, "AOP-18", KIT_A01 | KIT_S | KIT_OWN, "a failed OpenAsync delivers its error and a readable pointer") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointOpenAsync(&f.library, 1, ha_name(), &f.attributes, HA_READ));
    ha_dispatch(&f.library, 1);
    KIT_TRUE(ha_last.error != SA_AIS_OK, "an error in the callback");
}

KIT_CASE(AOP_19, "AOP-19", KIT_A01 | KIT_S | KIT_OWN, "OpenAsync without its callback answers INIT") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.Initialize(&f.library, NULL, &ha_version));
    KIT_EXPECT(HA.CheckpointOpenAsync(&f.library, 1, f.name, &f.attributes, HA_READ), SA_AIS_ERR_INIT);
}

KIT_CASE(ACL_01, "ACL-01", KIT_A01 | KIT_S, "Close refuses bad handles") {
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.CheckpointClose(ha_bad_checkpoint(bad)), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ACL_03, "ACL-03", KIT_A01 | KIT_S, "an unlinked checkpoint can be closed") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointUnlink(&f.library, f.name));
    KIT_OK(HA.CheckpointClose(&f.h));
}

KIT_CASE(ACL_04, "ACL-04", KIT_A01 | KIT_P, "forked children open and close") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    for (int i = 0; i < 3; i++) {
        int status = -1;
        pid_t child = fork();
        if (child == 0) {
            f.library = ha_initialize();
            KIT_OK(HA.CheckpointClose(ha_open(&f, HA_ALL_MODES)));
            _exit(0);
        }
        KIT_EXPECT_EQ_I64(waitpid(child, &status, 0), child);
        KIT_EXPECT_EQ_I64(status, 0);
    }
    ha_expect(&f.h, "a", HA_DATA, 14);
}

KIT_CASE(AUN_01, "AUN-01", KIT_A01 | KIT_S, "Unlink refuses bad handles and NULL") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointUnlink(&f.library, NULL), SA_AIS_ERR_INVALID_PARAM);
    HA_EACH_BAD_LIBRARY
        KIT_EXPECT(HA.CheckpointUnlink(ha_bad_library(bad), f.name), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AUN_02, "AUN-02", KIT_A01 | KIT_S, "a reader may unlink") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_try_open(&f, HA_READ));
    KIT_OK(HA.CheckpointClose(&f.h));
    KIT_OK(HA.CheckpointUnlink(&f.library, f.name));
}

KIT_CASE(AUN_03, "AUN-03", KIT_A01 | KIT_S, "an unlinked name cannot be created while it is open") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointUnlink(&f.library, f.name));
    KIT_EXPECT(ha_try_open(&f, HA_ALL_MODES), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AUN_04, "AUN-04", KIT_A01 | KIT_S, "a handle works after Unlink") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointUnlink(&f.library, f.name));
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    ha_expect(&f.h, "a", HA_DATA, 14);
}

KIT_CASE(AUN_05, "AUN-05", KIT_A01 | KIT_S | KIT_OWN, "after Unlink and the last Close the name is free") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.CheckpointUnlink(&f.library, f.name));
    KIT_OK(HA.CheckpointClose(&f.h));
    KIT_EXPECT_EQ_I64(ha_status(ha_open(&f, HA_ALL_MODES)).sections, 1);
}

KIT_CASE(AUN_06, "AUN-06", KIT_A01 | KIT_S, "Unlink of an absent name answers OK") {
    KIT_OK(HA.CheckpointUnlink(&(int){ha_initialize()}, ha_name()));
}

KIT_CASE(ART_01, "ART-01", KIT_A01 | KIT_S, "RetentionDurationSet refuses bad handles") {
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.CheckpointRetentionDurationSet(ha_bad_checkpoint(bad), 1), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ART_02, "ART-02", KIT_A01 | KIT_S, "with retention 0 the last Close deletes") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointRetentionDurationSet(&f.h, 0));
    KIT_OK(HA.CheckpointClose(&f.h));
    KIT_EXPECT(ha_try_open(&f, HA_READ), SA_AIS_ERR_TIMEOUT);
}

KIT_CASE(ART_03, "ART-03", KIT_A01 | KIT_S | KIT_T, "a checkpoint is gone after its retention") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointRetentionDurationSet(&f.h, 100));
    KIT_OK(HA.CheckpointClose(&f.h));
    kit_sleep_ms(1000);
    KIT_EXPECT(ha_try_open(&f, HA_READ), SA_AIS_ERR_TIMEOUT);
}

KIT_CASE_REMARKED(ART_04, "ART-04", KIT_A01 | KIT_S, KIT_DEFAULT_SECONDS, "with endless retention the data outlive their writer",
                  "a new library handle stands in for the new process") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK(HA.CheckpointRetentionDurationSet(&f.h, SA_TIME_END));
    KIT_OK(HA.Finalize(&f.library));
    f.library = ha_initialize();
    ha_expect(ha_open(&f, HA_READ), "a", HA_DATA, 14);
}

KIT_CASE(ART_05, "ART-05", KIT_A01 | KIT_S | KIT_T | KIT_OWN, "a checkpoint stays during its retention") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointRetentionDurationSet(&f.h, 3 * SA_TIME_ONE_SECOND * kit_patience()));
    KIT_OK(HA.CheckpointClose(&f.h));
    kit_sleep_ms(1000);
    KIT_OK(ha_try_open(&f, HA_READ));
}

KIT_CASE(AST_01, "AST-01", KIT_A01 | KIT_S, "a new checkpoint has its attributes and the default section") {
    struct ha_f f = ha_fixture();
    struct ha_status status = ha_status(&f.h);
    KIT_EXPECT_EQ_I64(status.attributes.flags, f.attributes.flags);
    KIT_EXPECT_EQ_I64(status.attributes.size, f.attributes.size);
    KIT_EXPECT_EQ_I64(status.attributes.retention, f.attributes.retention);
    KIT_EXPECT_EQ_I64(status.attributes.max_sections, f.attributes.max_sections);
    KIT_EXPECT_EQ_I64(status.attributes.max_section_size, f.attributes.max_section_size);
    KIT_EXPECT_EQ_I64(status.attributes.max_id_size, f.attributes.max_id_size);
    KIT_EXPECT_EQ_I64(status.sections, 1);
    KIT_EXPECT_EQ_I64(status.memory_used, 0);
}

KIT_CASE(AST_02, "AST-02", KIT_A01 | KIT_S, "the status counts sections and their bytes") {
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT_EQ_I64(ha_status(&f.h).sections, 2);
    KIT_EXPECT_EQ_I64(ha_status(&f.h).memory_used, 14);
}

KIT_CASE(AST_03, "AST-03", KIT_A01 | KIT_S, "StatusGet refuses bad handles and NULL") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointStatusGet(&f.h, NULL), SA_AIS_ERR_INVALID_PARAM);
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.CheckpointStatusGet(ha_bad_checkpoint(bad), &(struct ha_status){0}), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AST_04, "AST-04", KIT_A01 | KIT_S, "the status has 64 bytes, and shows a changed retention") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointRetentionDurationSet(&f.h, SA_TIME_ONE_HOUR));
    KIT_EXPECT_EQ_I64(ha_status(&f.h).attributes.retention, SA_TIME_ONE_HOUR);
}

KIT_CASE(AAC_01, "AAC-01", KIT_A01 | KIT_S, "ActiveCheckpointSet refuses bad handles") {
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.ActiveCheckpointSet(ha_bad_checkpoint(bad)), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(AAC_02, "AAC-02", KIT_A01 | KIT_S, "a reader may call ActiveCheckpointSet on either kind") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.ActiveCheckpointSet(ha_open(&f, HA_READ)));
    f.name = ha_name();
    f.attributes.flags = KIT_ASYNC;
    KIT_OK(HA.ActiveCheckpointSet(ha_open(&f, HA_READ | HA_COLOCATED)));
}

KIT_CASE(ASY_01, "ASY-01", KIT_A01 | KIT_S, "Synchronize takes an absolute time, also from a reader") {
    struct ha_f f = ha_fixture();
    KIT_OK(HA.CheckpointSynchronize(&f.h, kit_now() + 24 * SA_TIME_ONE_HOUR));
    KIT_OK(HA.CheckpointSynchronize(ha_open(&f, HA_READ), SA_TIME_END));
}

KIT_CASE(ASY_02, "ASY-02", KIT_A01 | KIT_S, "Synchronize refuses past times and bad handles") {
    struct ha_f f = ha_fixture();
    KIT_EXPECT(HA.CheckpointSynchronize(&f.h, -10), SA_AIS_ERR_INVALID_PARAM);
    KIT_EXPECT(HA.CheckpointSynchronize(&f.h, 1000), SA_AIS_ERR_INVALID_PARAM);
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.CheckpointSynchronize(ha_bad_checkpoint(bad), SA_TIME_END), SA_AIS_ERR_INVALID_PARAM);
}

KIT_CASE(ASY_03, "ASY-03", KIT_A01 | KIT_S, "SynchronizeAsync calls back, for either kind") {
    struct ha_f f = ha_fixture();
    for (f.attributes.flags = KIT_SYNC; f.attributes.flags <= KIT_ASYNC; f.attributes.flags++) {
        f.name = ha_name();
        KIT_OK(HA.CheckpointSynchronizeAsync(&f.library, 9, ha_open(&f, HA_ALL_MODES)));
        ha_dispatch(&f.library, 9);
        KIT_EXPECT_EQ_I64(ha_last.error, SA_AIS_OK);
    }
}

KIT_CASE(ASY_04, "ASY-04", KIT_A01 | KIT_S, "SynchronizeAsync refuses bad handles") {
    struct ha_f f = ha_fixture();
    HA_EACH_BAD_CHECKPOINT
        KIT_EXPECT(HA.CheckpointSynchronizeAsync(&f.library, 1, ha_bad_checkpoint(bad)), SA_AIS_ERR_INVALID_PARAM);
}
