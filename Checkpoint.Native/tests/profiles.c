/* Calls that succeed on the real OpenSAF or openais, and so must succeed in our profile of it, while the strict profile refuses them.
 * It needs a host (Checkpoint.Tests/Native/ProfileSpecs.cs), takes the profile from CHECKPOINT_PROFILE, and prints each wrong result. */
#include <poll.h>
#include <saCkpt.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/profile.h"

#define IS(call, wanted) check(__LINE__, #call, (long long)(call), (long long)(wanted))
/* The results in the profiles strict, opensaf and openais. */
#define BY_PROFILE(strict, opensaf, openais) ((const long long[]){strict, opensaf, openais}[profile - PROFILE_STRICT])

enum { OK = SA_AIS_OK, INVALID = SA_AIS_ERR_INVALID_PARAM, NOT_EXIST = SA_AIS_ERR_NOT_EXIST, ACCESS = SA_AIS_ERR_ACCESS, ALL_MODES = 7 };

#define LONG_TIME SA_TIME_ONE_MINUTE

/* The rules are linked in for their arithmetic of timeouts, which a real host could show only by chance. */
const struct flavour flavour = {.major = 2, .profile = PROFILE_OPENSAF};

static enum profile profile;
static int failures;
static SaCkptHandleT library;
static SaNameT name;
static SaAisErrorT synchronize_result;
static SaCkptSectionIdT id = {1, (SaUint8T *)"s"};

static bool check(int line, const char *call, long long result, long long wanted)
{
    if (result != wanted) {
        printf("line %d: %lld, not %lld, from %s\n", line, result, wanted, call);
        failures++;
    }
    return result == OK;
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void synchronized(SaInvocationT invocation, SaAisErrorT error)
{
    (void)invocation;
    synchronize_result = error;
}

static SaAisErrorT create_within(SaUint32T flags, SaTimeT retention, SaTimeT timeout, SaCkptCheckpointHandleT *h)
{
    static int count;
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "safCkpt=%d-%d", (int)profile, count++);
    return saCkptCheckpointOpen(library, &name, &(SaCkptCheckpointCreationAttributesT){flags, 256, retention, 4, 64, 8}, ALL_MODES, timeout, h);
}

static SaCkptCheckpointHandleT create(SaUint32T flags)
{
    SaCkptCheckpointHandleT h = 0;
    IS(create_within(flags, LONG_TIME, LONG_TIME, &h), OK);
    return h;
}

static SaAisErrorT create_section(SaCkptCheckpointHandleT h)
{
    return saCkptSectionCreate(h, &(SaCkptSectionCreationAttributesT){&id, SA_TIME_END}, "data", 4);
}

static SaCkptCheckpointDescriptorT status_of(SaCkptCheckpointHandleT h)
{
    SaCkptCheckpointDescriptorT status = {0};
    IS(saCkptCheckpointStatusGet(h, &status), OK);
    return status;
}

static void timeouts(void)
{
    const SaTimeT ms = SA_TIME_ONE_MILLISECOND;
    struct rules rules;
    rules_default(&rules);
    IS(rules_open_limit(&rules, 0, LONG_TIME), LONG_TIME);
    IS(rules_open_limit(&rules, (10 * ms) - 1, LONG_TIME), BY_PROFILE((10 * ms) - 1, LONG_TIME, LONG_TIME));
    IS(rules_open_limit(&rules, 10 * ms, LONG_TIME), BY_PROFILE(10 * ms, 10 * ms, 1000 * ms));
    IS(rules_open_limit(&rules, 1001 * ms, LONG_TIME), 1001 * ms);

    SaCkptCheckpointHandleT h = 0;
    IS(create_within(SA_CKPT_WR_ACTIVE_REPLICA, 0, -1, &h), BY_PROFILE(INVALID, INVALID, OK));
    IS(saCkptCheckpointSynchronize(create(SA_CKPT_WR_ACTIVE_REPLICA), -1), BY_PROFILE(INVALID, INVALID, OK));
    if (profile != PROFILE_STRICT)
        IS(create_within(SA_CKPT_WR_ACTIVE_REPLICA, 0, 1, &h), OK);

    /* A host on a busy machine can be too late for one attempt. */
    SaAisErrorT result = SA_AIS_ERR_TIMEOUT;
    h = create(SA_CKPT_WR_ACTIVE_REPLICA);
    for (int attempt = 0; attempt < 1000 && result != SA_AIS_OK; attempt++)
        result = saCkptCheckpointSynchronize(h, 1);
    IS(result, OK);
}

static void modes(void)
{
    SaCkptCheckpointHandleT h = create(SA_CKPT_WR_ALL_REPLICAS);
    SaCkptIOVectorElementT element = {id, NULL, 0, 0, 0};
    IS(create_section(h), OK);
    IS(saCkptCheckpointOpen(library, &name, NULL, 8, LONG_TIME, &h), SA_AIS_ERR_BAD_FLAGS);
    if (IS(saCkptCheckpointOpen(library, &name, NULL, 0x109, LONG_TIME, &h), BY_PROFILE(SA_AIS_ERR_BAD_FLAGS, OK, SA_AIS_ERR_BAD_FLAGS)))
        IS(create_section(h), ACCESS);
    if (IS(saCkptCheckpointOpen(library, &name, NULL, 0, LONG_TIME, &h), BY_PROFILE(SA_AIS_ERR_BAD_FLAGS, SA_AIS_ERR_BAD_FLAGS, OK))) {
        IS(status_of(h).numberOfSections, 1);
        IS(saCkptCheckpointRead(h, &element, 1, NULL), ACCESS);
    }
}

static void creation_flags(void)
{
    SaCkptCheckpointHandleT h = 0;
    SaSelectionObjectT descriptor = 0;
    IS(create_within(SA_CKPT_CHECKPOINT_COLLOCATED, 0, LONG_TIME, &h), INVALID);
    if (IS(create_within(0x16, 0, LONG_TIME, &h), BY_PROFILE(INVALID, INVALID, OK)))
        IS(status_of(h).checkpointCreationAttributes.creationFlags, SA_CKPT_WR_ACTIVE_REPLICA);
    if (IS(create_within(3, 0, LONG_TIME, &h), BY_PROFILE(INVALID, INVALID, OK)))
        IS(saCkptActiveReplicaSet(h), SA_AIS_ERR_BAD_OPERATION);
    if (!IS(create_within(11, 0, LONG_TIME, &h), BY_PROFILE(INVALID, INVALID, OK)))
        return;
    IS(status_of(h).checkpointCreationAttributes.creationFlags, SA_CKPT_WR_ALL_REPLICAS | SA_CKPT_CHECKPOINT_COLLOCATED);
    IS(saCkptActiveReplicaSet(h), OK);
    IS(saCkptCheckpointSynchronize(h, LONG_TIME), OK);
    IS(saCkptSelectionObjectGet(library, &descriptor), OK);
    if (IS(saCkptCheckpointSynchronizeAsync(h, 1), OK))
        IS(poll(&(struct pollfd){.fd = (int)descriptor, .events = POLLIN}, 1, 60000), 1);
    IS(saCkptDispatch(library, SA_DISPATCH_ALL), OK);
    IS(synchronize_result, OK);
}

static void retention(void)
{
    SaCkptCheckpointHandleT h = 0;
    SaCkptCheckpointHandleT other = 0;
    IS(create_within(SA_CKPT_WR_ALL_REPLICAS, -2, LONG_TIME, &h), INVALID);
    if (IS(create_within(SA_CKPT_WR_ALL_REPLICAS, -1, LONG_TIME, &h), BY_PROFILE(INVALID, OK, OK)))
        IS(status_of(h).checkpointCreationAttributes.retentionDuration, 0);

    h = create(SA_CKPT_WR_ALL_REPLICAS);
    SaCkptCheckpointCreationAttributesT first = status_of(h).checkpointCreationAttributes;
    IS(saCkptCheckpointRetentionDurationSet(h, 2 * LONG_TIME), OK);
    SaCkptCheckpointCreationAttributesT current = status_of(h).checkpointCreationAttributes;
    IS(saCkptCheckpointOpen(library, &name, &current, ALL_MODES, LONG_TIME, &other), BY_PROFILE(SA_AIS_ERR_EXIST, OK, OK));
    IS(saCkptCheckpointOpen(library, &name, &first, ALL_MODES, LONG_TIME, &other), OK);
    if (IS(saCkptCheckpointRetentionDurationSet(h, -1), BY_PROFILE(INVALID, INVALID, OK)))
        IS(status_of(h).checkpointCreationAttributes.retentionDuration, 0);
}

static void section_before_active_replica(void)
{
    SaCkptCheckpointHandleT h = create(SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED);
    IS(create_section(h), BY_PROFILE(NOT_EXIST, NOT_EXIST, OK));
    IS(saCkptSectionOverwrite(h, &id, "x", 1), NOT_EXIST);
    IS(saCkptActiveReplicaSet(h), OK);
    IS(status_of(h).memoryUsed, BY_PROFILE(0, 0, 4));
}

static void negative_times(void)
{
    SaCkptCheckpointHandleT h = create(SA_CKPT_WR_ALL_REPLICAS);
    SaCkptSectionIterationHandleT iteration = 0;
    SaCkptSectionDescriptorT section = {0};
    IS(create_section(h), OK);
    IS(saCkptSectionExpirationTimeSet(h, &id, -1), BY_PROFILE(INVALID, INVALID, OK));
    if (IS(saCkptSectionIterationInitialize(h, SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME, -1, &iteration), BY_PROFILE(INVALID, INVALID, OK))) {
        IS(saCkptSectionIterationNext(iteration, &section), OK);
        IS(section.expirationTime, SA_TIME_END);
    }
}

static void reads(void)
{
    char found[5] = "";
    char missing[4];
    SaUint32T index = 77;
    SaCkptCheckpointHandleT h = create(SA_CKPT_WR_ALL_REPLICAS);
    SaCkptIOVectorElementT vector[] = {{id, found, 4, 0, 0}, {id, NULL, 0, 0, 0}, {{1, (SaUint8T *)"t"}, missing, 4, 0, 0}};
    IS(create_section(h), OK);
    IS(saCkptCheckpointRead(h, vector, 0, &index), BY_PROFILE(INVALID, INVALID, OK));
    IS(index, BY_PROFILE(77, 0, 77));
    IS(saCkptCheckpointRead(h, vector, 3, &index), NOT_EXIST);
    IS(index, 2);
    IS(vector[0].readSize, BY_PROFILE(0, 4, 4));
    IS(strcmp(found, profile == PROFILE_STRICT ? "" : "data"), 0);
    IS(vector[1].dataBuffer == NULL, true);
}

/* There are more sections than the host puts in order in one step. */
static void iteration_order(void)
{
    enum { SECTIONS = 5000 };
    char text[16];
    SaCkptCheckpointHandleT h = 0;
    SaCkptSectionIterationHandleT iteration = 0;
    SaCkptSectionDescriptorT section = {0};
    SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, SECTIONS, 0, SECTIONS, 1, 8};
    IS(saCkptCheckpointOpen(library, &(SaNameT){.length = 13, .value = "safCkpt=queue"}, &attributes, ALL_MODES, LONG_TIME, &h), OK);
    for (int i = 0; i < SECTIONS; i++) {
        SaCkptSectionIdT number = {(SaUint16T)snprintf(text, sizeof text, "%d", i), (SaUint8T *)text};
        IS(saCkptSectionCreate(h, &(SaCkptSectionCreationAttributesT){&number, SA_TIME_END}, "x", 1), OK);
    }
    int in_place = 0;
    IS(saCkptSectionIterationInitialize(h, SA_CKPT_SECTIONS_ANY, 0, &iteration), OK);
    for (int i = 0; i < SECTIONS; i++) {
        int length = snprintf(text, sizeof text, "%d", i);
        IS(saCkptSectionIterationNext(iteration, &section), OK);
        in_place += section.sectionId.idLen == length && memcmp(section.sectionId.id, text, (size_t)length) == 0;
    }
    IS(in_place, SECTIONS);
    IS(saCkptSectionIterationNext(iteration, &section), SA_AIS_ERR_NO_SECTIONS);
}

int main(void)
{
    profile = profile_of_environment();
    if (!IS(saCkptInitialize(&library, &(SaCkptCallbacksT){NULL, synchronized}, &(SaVersionT){'B', 1, 1}), OK))
        return 1;
    timeouts();
    modes();
    creation_flags();
    retention();
    section_before_active_replica();
    negative_times();
    reads();
    if (profile == PROFILE_OPENSAF)
        iteration_order();
    IS(saCkptFinalize(library), OK);
    return failures > 0;
}
