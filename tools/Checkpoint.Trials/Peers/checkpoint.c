/* Our side, through libSaCkpt. The address is the host's socket, which the library takes from the environment. */
#include <stdlib.h>

#include "peer.h"
#include "service.h"

/* Of all sections together: more than any measurement creates. */
#define CONTENT_BYTES_MAX (256u << 20)

struct connection {
    SaCkptCheckpointHandleT h;
    uint64_t section;
    bool is_borrowed;
};

static void turn_to(void *connection, unsigned client) {
    struct connection *c = connection;
    c->section = UINT64_MAX - client; /* Created ones are counted from 0. */
}

static void *connect_one(const char *address, const char *name, enum durability durability, unsigned client, size_t bytes, bool shares) {
    static SaCkptCheckpointHandleT last;
    struct connection *c = malloc(sizeof *c);
    if (c == NULL)
        service_give_up(0, "out of memory");
    setenv("CHECKPOINT_SOCKET", address, 1);
    c->is_borrowed = shares && client > 0;
    if (!c->is_borrowed)
        service_begin(); /* A connection of its own. */
    unsigned sections = (unsigned)(CONTENT_BYTES_MAX / bytes);
    if (client == 0) /* With one section at most there would be the default section alone. */
        c->h = service_create(name, durability == ALL_REPLICAS ? SA_CKPT_WR_ALL_REPLICAS : SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED,
                              sections < 2 ? 2 : sections, bytes);
    else
        c->h = shares ? last : service_open(name);
    last = c->h;
    if (client == 0 && durability == ONE_REPLICA)
        service_set_active(c->h);
    turn_to(c, client);
    service_create_section(c->h, c->section, "", 0);
    return c;
}

static void overwrite(void *connection, const void *data, size_t bytes) {
    struct connection *c = connection;
    service_overwrite(c->h, c->section, data, bytes);
}

static void read_one(void *connection, void *buffer, size_t bytes) {
    struct connection *c = connection;
    service_read(c->h, c->section, buffer, bytes);
}

static void create(void *connection, uint64_t number, const void *data, size_t bytes) {
    struct connection *c = connection;
    service_create_section(c->h, number, data, bytes);
}

static void read_created(void *connection, uint64_t number, void *buffer, size_t bytes) {
    struct connection *c = connection;
    service_read(c->h, number, buffer, bytes);
}

static void disconnect(void *connection) {
    struct connection *c = connection;
    if (!c->is_borrowed)
        service_close(c->h);
    free(c);
}

const struct peer checkpoint_peer = {connect_one, turn_to, overwrite, read_one, create, read_created, disconnect};
