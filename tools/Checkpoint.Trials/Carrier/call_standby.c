/*
 * A plain hot standby. It reads each section of which a callback tells, takes NOT_EXIST for a deletion, and never rereads by itself.
 *
 * usage: call_standby NAME...
 *
 *   open              Open the checkpoints.
 *   read              Read them once, by iteration and one read for each section.
 *   load              The same with one read for many sections. Nobody may write meanwhile.
 *   takeover          Set the active replicas, each in a single call, and dispatch once.
 *   hold, dispatch    Stop dispatching, and resume.
 *   await UPDATES     Dispatch until the copy has had so many updates in all, or for 30 s without one.
 *   count             Print "count READS UPDATES". An update is a read that changed the copy.
 *   dump              Print each section of the copy: "section CHECKPOINT CALL VERSION". Damaged content has the version -1, and none -2.
 */
#include <inttypes.h>
#include <opensaf/cpsv_papi.h>
#include <poll.h>
#include <search.h>
#include <unistd.h>

#include "calls.h"

enum { CHECKPOINTS_MAX = 16, AWAIT_SECONDS = 30, BATCH_SECTIONS = 500, DAMAGED = -1, EMPTY = -2 };

struct section {
    char id[ID_BYTES + 1];
    SaSizeT size;
    int64_t content[SECTION_WORDS];
};

struct copy {
    const char *name;
    SaCkptCheckpointHandleT checkpoint;
    /* A search tree. A section begins with its id, so an id can serve as a key. */
    void *sections;
};

static SaCkptHandleT handle;
static struct copy copies[CHECKPOINTS_MAX];
static int copy_count;
static int64_t reads;
static int64_t updates;
static int selection_object;
static bool is_dispatching = true;
static struct section batch[BATCH_SECTIONS];
static SaCkptIOVectorElementT batch_elements[BATCH_SECTIONS];
static SaUint32T batch_count;

static int compare(const void *left, const void *right)
{
    return strcmp(left, right);
}

static void forget(struct copy *copy, const char *id)
{
    struct section **found = tfind(id, &copy->sections, compare);
    if (found == NULL)
        return;
    struct section *section = *found;
    tdelete(id, &copy->sections, compare);
    free(section);
    updates++;
}

static void remember(struct copy *copy, const struct section *fresh)
{
    struct section **found = tfind(fresh->id, &copy->sections, compare);
    struct section *section = found != NULL ? *found : allocate(1, sizeof *section);
    if (section->content[0] != fresh->content[0])
        updates++;
    *section = *fresh;
    if (found == NULL && tsearch(section, &copy->sections, compare) == NULL)
        fail("tsearch", SA_AIS_ERR_NO_MEMORY);
}

static struct section section_named(SaCkptSectionIdT id)
{
    struct section fresh = {0};
    if (id.idLen == 0 || id.idLen > ID_BYTES)
        fail("the length of an id", id.idLen);
    memcpy(fresh.id, id.id, id.idLen);
    return fresh;
}

static void refresh(struct copy *copy, SaCkptSectionIdT id)
{
    struct section fresh = section_named(id);
    SaCkptIOVectorElementT element = {.sectionId = id, .dataBuffer = fresh.content, .dataSize = SECTION_BYTES};
    SaAisErrorT error;
    RETRY(error, saCkptCheckpointRead(copy->checkpoint, &element, 1, NULL));
    reads++;
    if (error == SA_AIS_ERR_NOT_EXIST) {
        forget(copy, fresh.id);
        return;
    }
    check(error, "read");
    fresh.size = element.readSize;
    remember(copy, &fresh);
}

static void on_arrival(SaCkptCheckpointHandleT checkpoint, SaCkptIOVectorElementT *elements, SaUint32T count)
{
    int index = 0;
    while (index < copy_count && copies[index].checkpoint != checkpoint)
        index++;
    if (index == copy_count)
        fail("the handle of a callback", SA_AIS_ERR_BAD_HANDLE);
    for (SaUint32T i = 0; i < count; i++)
        refresh(&copies[index], elements[i].sectionId);
}

static void open_copy(struct copy *copy)
{
    copy->checkpoint = open_checkpoint(handle, copy->name, NULL);
}

static void for_each_section(struct copy *copy, void (*work)(struct copy *, SaCkptSectionIdT))
{
    SaCkptSectionIterationHandleT iteration;
    SaCkptSectionDescriptorT descriptor;
    SaAisErrorT error;
    RETRY(error, saCkptSectionIterationInitialize(copy->checkpoint, SA_CKPT_SECTIONS_ANY, 0, &iteration));
    check(error, "begin an iteration");
    for (;;) {
        RETRY(error, saCkptSectionIterationNext(iteration, &descriptor));
        if (error == SA_AIS_ERR_NO_SECTIONS)
            break;
        check(error, "iterate");
        work(copy, descriptor.sectionId);
    }
    check(saCkptSectionIterationFinalize(iteration), "end an iteration");
}

static void read_copy(struct copy *copy)
{
    for_each_section(copy, refresh);
}

static void read_batch(struct copy *copy)
{
    SaAisErrorT error;
    RETRY(error, saCkptCheckpointRead(copy->checkpoint, batch_elements, batch_count, NULL));
    check(error, "read");
    for (SaUint32T i = 0; i < batch_count; i++) {
        batch[i].size = batch_elements[i].readSize;
        remember(copy, &batch[i]);
    }
    batch_count = 0;
}

static void add_to_batch(struct copy *copy, SaCkptSectionIdT id)
{
    if (batch_count == BATCH_SECTIONS)
        read_batch(copy);
    struct section *fresh = &batch[batch_count];
    *fresh = section_named(id);
    id.id = (SaUint8T *)fresh->id;
    batch_elements[batch_count++] = (SaCkptIOVectorElementT){.sectionId = id, .dataBuffer = fresh->content, .dataSize = SECTION_BYTES};
}

static void load_copy(struct copy *copy)
{
    for_each_section(copy, add_to_batch);
    read_batch(copy);
}

/* A TIMEOUT is a failure here, because the comparison advances all the time. */
static void set_active(struct copy *copy)
{
    check(saCkptActiveReplicaSet(copy->checkpoint), "set the active replica");
}

static void dump_section(const void *node, VISIT visit, void *copy)
{
    if (visit != postorder && visit != leaf)
        return;
    const struct section *section = *(const struct section *const *)node;
    bool is_whole = section->size == SECTION_BYTES;
    for (int i = 1; i < SECTION_WORDS; i++)
        is_whole &= section->content[i] == section->content[0];
    int64_t version = is_whole ? section->content[0] : DAMAGED;
    printf("section %s %s %" PRId64 "\n", ((const struct copy *)copy)->name, section->id, section->size == 0 ? EMPTY : version);
}

static void dump_copy(struct copy *copy)
{
    twalk_r(copy->sections, dump_section, copy);
}

static void for_each_copy(void (*work)(struct copy *))
{
    for (int i = 0; i < copy_count; i++)
        work(&copies[i]);
}

static void dispatch(void)
{
    SaAisErrorT error;
    RETRY(error, saCkptDispatch(handle, SA_DISPATCH_ALL));
    check(error, "dispatch");
}

static void take_over(void)
{
    for_each_copy(set_active);
    dispatch();
}

static void await_updates(int64_t wanted)
{
    struct pollfd callbacks = {.fd = selection_object, .events = POLLIN};
    int64_t last_update = now();
    while (updates < wanted && now() - last_update < AWAIT_SECONDS * SECOND) {
        int64_t before = updates;
        if (poll(&callbacks, 1, 1000) > 0)
            dispatch();
        if (updates > before)
            last_update = now();
    }
}

static void dispatch_until_command(void)
{
    struct pollfd waiting[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = selection_object, .events = POLLIN}};
    while (is_dispatching && waiting[0].revents == 0)
        if (poll(waiting, 2, -1) > 0 && waiting[1].revents != 0)
            dispatch();
}

static void obey(const struct command *command)
{
    if (is(command, "open"))
        for_each_copy(open_copy);
    else if (is(command, "read"))
        for_each_copy(read_copy);
    else if (is(command, "load"))
        for_each_copy(load_copy);
    else if (is(command, "takeover"))
        take_over();
    else if (is(command, "hold") || is(command, "dispatch"))
        is_dispatching = is(command, "dispatch");
    else if (is(command, "await"))
        await_updates(command->number);
    else if (is(command, "count"))
        printf("count %" PRId64 " %" PRId64 "\n", reads, updates);
    else if (is(command, "dump"))
        for_each_copy(dump_copy);
    else
        fail(command->line, SA_AIS_ERR_INVALID_PARAM);
}

int main(int count, char **arguments)
{
    copy_count = count - 1;
    if (copy_count < 1 || copy_count > CHECKPOINTS_MAX)
        fail("usage: call_standby NAME...", SA_AIS_ERR_INVALID_PARAM);
    for (int i = 0; i < copy_count; i++)
        copies[i].name = arguments[i + 1];

    handle = initialize();
    SaAisErrorT error;
    RETRY(error, ncsCkptRegisterCkptArrivalCallback(handle, on_arrival));
    check(error, "register the callback");
    SaSelectionObjectT object;
    RETRY(error, saCkptSelectionObjectGet(handle, &object));
    check(error, "get the selection object");
    selection_object = (int)object;
    answer();

    struct command command;
    while (read_command(&command)) {
        obey(&command);
        answer();
        dispatch_until_command();
    }

    RETRY(error, saCkptFinalize(handle));
    check(error, "finalize");
    return 0;
}
