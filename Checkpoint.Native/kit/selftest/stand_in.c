/* A small libSaCkpt on three nodes, with planted faults, for self-test.sh. Node N's replica of a section is a file in $STAND_IN/N, and a write
 * goes to each node that its writer reaches. The files $STAND_IN/downN and cutN say what has happened to a node. $STAND_IN_FAULT is one of:
 *   lost    node 2 keeps every tenth write to itself
 *   stale   node 3 reads what it read the time before
 *   split   a node that is cut off still acknowledges writes
 *   apart   node 3 opens no checkpoint, as if it had not joined
 *   full    no section can be created
 *   dead    deleting a section ends the node's service
 *   hung    the same, but that call and all later ones hang */
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../ais.h"

enum { PATH_BYTES = 1024 };
static SaNameT opened; /* The cases of the self-test have one checkpoint open at a time. */

static bool has_fault(const char *fault) {
    const char *planted = getenv("STAND_IN_FAULT");
    return planted != NULL && strcmp(planted, fault) == 0;
}

static int own_node(void) {
    const char *node = getenv("STAND_IN_NODE");
    return node == NULL ? 1 : node[0] - '0';
}

static int open_state(int flags, const char *state, int node) {
    char path[PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s/%s%d", getenv("STAND_IN"), state, node);
    return open(path, flags, 0600);
}

static bool is(const char *state, int node) {
    int fd = open_state(O_RDONLY, state, node);
    return fd >= 0 && close(fd) == 0;
}

static SaAisErrorT service(void) {
    while (is("down", own_node()) && has_fault("hung"))
        pause();
    return is("down", own_node()) ? SA_AIS_ERR_LIBRARY : SA_AIS_OK;
}

static const char *replica(int node, const SaCkptSectionIdT *id) {
    static char path[PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s/%d/%.*s-%.*s", getenv("STAND_IN"), node, opened.length, (const char *)opened.value, id->idLen, (const char *)id->id);
    return path;
}

static SaAisErrorT replicate(const SaCkptIOVectorElementT *element, bool is_kept_back) {
    int own = own_node();
    bool is_cut = is("cut", own);
    SaAisErrorT code = is_cut && !has_fault("split") ? SA_AIS_ERR_TRY_AGAIN : service();
    for (int node = 1; node <= 3 && code == SA_AIS_OK; node++) {
        if (node != own && (is_kept_back || is_cut || is("cut", node)))
            continue;
        int fd = open(replica(node, &element->sectionId), O_WRONLY | O_CREAT, 0600);
        code = pwrite(fd, element->dataBuffer, element->dataSize, (off_t)element->dataOffset) >= 0 ? SA_AIS_OK : SA_AIS_ERR_NO_RESOURCES;
        close(fd);
    }
    return code;
}

/* NOLINTBEGIN(bugprone-easily-swappable-parameters,readability-non-const-parameter): the parameters are those of the standard. */
SaAisErrorT saCkptCheckpointWrite(SaCkptCheckpointHandleT h, const SaCkptIOVectorElementT *element, SaUint32T count, SaUint32T *index) {
    static int writes;
    writes++;
    return count != 1 ? SA_AIS_ERR_NOT_SUPPORTED : replicate(element, has_fault("lost") && own_node() == 2 && writes % 10 == 0);
}

SaAisErrorT saCkptSectionCreate(SaCkptCheckpointHandleT h, SaCkptSectionCreationAttributesT *attributes, void *data, SaSizeT size) {
    if (has_fault("full"))
        return SA_AIS_ERR_NO_RESOURCES;
    return replicate(&(SaCkptIOVectorElementT){*attributes->sectionId, data, size, 0, 0}, false);
}

SaAisErrorT saCkptCheckpointRead(SaCkptCheckpointHandleT h, SaCkptIOVectorElementT *element, SaUint32T count, SaUint32T *index) {
    static int64_t cached;
    int fd = open(replica(own_node(), &element->sectionId), O_RDONLY);
    ssize_t size = read(fd, element->dataBuffer, element->dataSize);
    close(fd);
    element->readSize = (SaSizeT)size;
    if (has_fault("stale") && own_node() == 3 && size == sizeof cached) {
        int64_t *value = element->dataBuffer, fresh = *value;
        *value = cached != 0 ? cached : fresh;
        cached = fresh;
    }
    return size < 0 ? SA_AIS_ERR_NOT_EXIST : service();
}

SaAisErrorT saCkptSectionDelete(SaCkptCheckpointHandleT h, const SaCkptSectionIdT *id) {
    if (has_fault("dead") || has_fault("hung"))
        close(open_state(O_WRONLY | O_CREAT, "down", own_node()));
    for (int node = 1; node <= 3; node++)
        unlink(replica(node, id));
    return service();
}

SaAisErrorT saCkptCheckpointOpen(SaCkptHandleT handle, const SaNameT *name, const void *attributes, SaUint32T flags, SaTimeT timeout, SaCkptCheckpointHandleT *h) {
    if (has_fault("apart") && own_node() == 3)
        return SA_AIS_ERR_UNAVAILABLE;
    opened = *name;
    *h = 1;
    return service();
}

SaAisErrorT saCkptInitialize(SaCkptHandleT *handle, const SaCkptCallbacksT *callbacks, SaVersionT *version) {
    *handle = 1;
    return service();
}

/* NOLINTEND(bugprone-easily-swappable-parameters,readability-non-const-parameter) */

SaAisErrorT saCkptCheckpointUnlink(SaCkptHandleT handle, const SaNameT *name) {
    return service();
}

SaAisErrorT saCkptCheckpointClose(SaCkptCheckpointHandleT h) {
    return service();
}
