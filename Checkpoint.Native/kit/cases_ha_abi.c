/* A.01.01: the binary interface, and what the library leaves to its process. */
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include "linuxha.h"

#define NAME_OF(name) "saCkpt" #name

KIT_CASE_REMARKED(AAB_01, "AAB-01", KIT_A01 | KIT_S | KIT_VACUOUS, KIT_DEFAULT_SECONDS, "libckpt.so.0 exports its 22 functions without a version",
                  "reads the file and calls nothing") {
    KIT_TRUE(strcmp(kit_vendor_soname(), "libckpt.so.0") == 0, "the soname libckpt.so.0, not %s", kit_vendor_soname());
    KIT_EXPECT_EXPORTS("", HA_CALLS(NAME_OF));
}

KIT_CASE(AAB_02, "AAB-02", KIT_A01 | KIT_S, "status, descriptor and element have Linux-HA's sizes and offsets") {
    struct ha_f f = ha_fixture();
    void *status = kit_guarded(64), *descriptor = kit_guarded(40), *element = kit_guarded_copy(ha_element("", 20, 3), 40);
    int iterator = 0;
    KIT_OK(HA.SectionOverwrite(&f.h, ha_id(""), HA_DATA, 14));
    KIT_OK(HA.CheckpointStatusGet(&f.h, status));
    KIT_EXPECT_AT(status, 0, uint64_t, KIT_SYNC);
    KIT_EXPECT_AT(status, 8, int32_t, 1000);
    KIT_EXPECT_AT(status, 16, int64_t, SA_TIME_ONE_MINUTE);
    KIT_EXPECT_AT(status, 24, uint64_t, 10);
    KIT_EXPECT_AT(status, 32, int32_t, 100);
    KIT_EXPECT_AT(status, 40, uint64_t, 10);
    KIT_EXPECT_AT(status, 48, uint64_t, 1);
    KIT_EXPECT_AT(status, 56, uint64_t, 14);
    KIT_OK(HA.SectionIteratorInitialize(&f.h, SA_CKPT_SECTIONS_ANY, 0, &iterator));
    KIT_OK(HA.SectionIteratorNext(&iterator, descriptor));
    KIT_EXPECT_AT(descriptor, 8, uint64_t, 0);
    KIT_EXPECT_AT(descriptor, 16, int64_t, SA_TIME_END);
    KIT_EXPECT_AT(descriptor, 24, int32_t, 14);
    KIT_EXPECT_AT(descriptor, 28, int32_t, 1);
    KIT_OK(HA.CheckpointRead(&f.h, element, 1, NULL));
    KIT_EXPECT_AT(element, 32, int32_t, 11);
}

KIT_CASE(AAB_03, "AAB-03", KIT_A01 | KIT_S | KIT_OWN, "no argument is touched after its call has returned") {
    struct ha_f f = ha_fixture();
    struct ha_element *element = ha_element("", 14, 0);
    void *given[] = {KIT_GUARDED(f.library), KIT_GUARDED(*f.name), KIT_GUARDED(f.attributes), KIT_GUARDED(f.h), element->data, element};
    KIT_OK(HA.CheckpointWrite(given[3], element, 1, NULL));
    KIT_OK(HA.CheckpointOpenAsync(given[0], 7, given[1], given[2], HA_ALL_MODES));
    for (int i = 0; i < 6; i++)
        kit_forbid(given[i]);
    ha_dispatch(&f.library, 7);
    ha_expect(&ha_last.checkpoint, "", HA_DATA, 14);
    KIT_OK(HA.Finalize(&f.library));
}

static volatile sig_atomic_t caught;

static void on_signal(int number) {
    caught = number;
}

KIT_CASE(AAB_04, "AAB-04", KIT_A01 | KIT_S, "SIGUSR1 and SIGTERM reach the program's handler, in the thread that waits for them") {
    const int numbers[] = {SIGUSR1, SIGTERM};
    sigset_t both, before;
    sigemptyset(&both);
    for (int i = 0; i < 2; i++) {
        sigaction(numbers[i], &(struct sigaction){.sa_handler = on_signal}, NULL);
        sigaddset(&both, numbers[i]);
    }
    struct ha_f f = ha_fixture();
    pthread_sigmask(SIG_BLOCK, &both, &before);
    for (int i = 0; i < 2; i++) {
        caught = 0;
        kill(getpid(), numbers[i]);
        ha_status(&f.h);
        KIT_EXPECT_EQ_I64(caught, 0);
        sigsuspend(&before);
        KIT_EXPECT_EQ_I64(caught, numbers[i]);
    }
}

KIT_CASE(AAB_05, "AAB-05", KIT_A01 | KIT_S | KIT_OWN, "normal use prints nothing") {
    int output = memfd_create("output", 0);
    KIT_TRUE(dup2(output, STDOUT_FILENO) >= 0 && dup2(output, STDERR_FILENO) >= 0, "a file for the output");
    struct ha_f f = ha_fixture();
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    ha_expect(&f.h, "a", HA_DATA, 14);
    KIT_OK(HA.Finalize(&f.library));
    KIT_EXPECT_EQ_I64(fflush(NULL), 0);
    KIT_EXPECT_EQ_I64(lseek(output, 0, SEEK_END), 0);
}
