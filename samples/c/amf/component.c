/*
 * An SA-aware component of OpenSAF's AMF, for a 2N pair. The active counts in a checkpoint, and prints each acknowledged value.
 * When AMF makes the standby active, it continues from there. samples/README.md of the sources says how to build and run it.
 * After an error that does not pass, the program exits, and AMF recovers it as model.xml says.
 */
#include <poll.h>
#include <saAmf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "counter.h"

enum { STEP_MS = 100 };

static SaAmfHandleT amf;
static struct counter counter;
static bool is_active;

static void require(SaAisErrorT error, const char *what)
{
    if (error == SA_AIS_OK)
        return;
    (void)fprintf(stderr, "counter: %s: %s (%d)\n", what, ais_text(error), (int)error);
    exit(1);
}

/* Repeats a call of AMF while its error is one that passes, for at most PATIENCE_SECONDS. */
#define REQUIRE_PATIENTLY(call)                      \
    do {                                             \
        struct patience patience = patience_begin(); \
        SaAisErrorT error;                           \
        do {                                         \
            error = (call);                          \
        } while (ais_again(error, &patience));       \
        require(error, #call);                       \
    } while (0)

static void respond(SaInvocationT invocation)
{
    REQUIRE_PATIENTLY(saAmfResponse_4(amf, invocation, NULL, SA_AIS_OK));
}

static void on_assignment(SaInvocationT invocation, const SaNameT *component, SaAmfHAStateT state, SaAmfCSIDescriptorT descriptor)
{
    (void)component;
    (void)descriptor;
    is_active = state == SA_AMF_HA_ACTIVE;
    if (is_active) {
        require(counter_resume(&counter), "reading the checkpoint");
        printf("active from %llu\n", (unsigned long long)counter.count);
    } else {
        puts(state == SA_AMF_HA_STANDBY ? "standby" : "quiesced");
    }
    respond(invocation);
    /* Callbacks run between two writes, so no work is left to finish. */
    if (state == SA_AMF_HA_QUIESCING)
        REQUIRE_PATIENTLY(saAmfCSIQuiescingComplete(amf, invocation, SA_AIS_OK));
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): AMF sets the signature. */
static void on_removal(SaInvocationT invocation, const SaNameT *component, const SaNameT *instance, SaAmfCSIFlagsT flags)
{
    (void)component;
    (void)instance;
    (void)flags;
    is_active = false;
    puts("unassigned");
    respond(invocation);
}

static void on_termination(SaInvocationT invocation, const SaNameT *component)
{
    (void)component;
    puts("terminated");
    respond(invocation);
    exit(0);
}

/* Returns the descriptor that becomes readable when AMF has a callback. */
static int register_component(void)
{
    const SaAmfCallbacksT_4 callbacks = {
        .saAmfCSISetCallback = on_assignment,
        .saAmfCSIRemoveCallback = on_removal,
        .saAmfComponentTerminateCallback = on_termination,
    };
    SaSelectionObjectT selection_object = 0;
    SaNameT name;
    REQUIRE_PATIENTLY(saAmfInitialize_4(&amf, &callbacks, &(SaVersionT){'B', 4, 1}));
    REQUIRE_PATIENTLY(saAmfSelectionObjectGet(amf, &selection_object));
    REQUIRE_PATIENTLY(saAmfComponentNameGet(amf, &name));
    REQUIRE_PATIENTLY(saAmfComponentRegister(amf, &name, NULL));
    return (int)selection_object;
}

int main(int count, char **arguments)
{
    if (count != 2 || (strcmp(arguments[1], "0") != 0 && strcmp(arguments[1], "1") != 0)) {
        (void)fputs("usage: counter 0|1 (the slot; AMF starts it through counter.sh)\n", stderr);
        return 2;
    }
    (void)setvbuf(stdout, NULL, _IOLBF, 0);

    /* The checkpoint comes first, so that AMF assigns no work to a component that cannot reach it. */
    require(counter_open(&counter, arguments[1][0] - '0'), "opening the checkpoint");
    struct pollfd callbacks = {.fd = register_component(), .events = POLLIN};
    for (;;) {
        int ready = poll(&callbacks, 1, is_active ? STEP_MS : -1);
        if (ready > 0) {
            REQUIRE_PATIENTLY(saAmfDispatch(amf, SA_DISPATCH_ALL));
        } else if (is_active) {
            require(counter_increment(&counter), "writing the checkpoint");
            printf("%llu\n", (unsigned long long)counter.count);
        }
    }
}
