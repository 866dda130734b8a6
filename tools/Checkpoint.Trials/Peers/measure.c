/* One measurement of ./checkpoint bench --peers: so many clients of one service, each in a closed loop, for so long.
 *
 *     measure checkpoint|redis ADDRESS NAME sync-write|async-write|read|write-read|mix|create|count BYTES CLIENTS MILLISECONDS [threads]
 *
 * Prints "ELAPSED RETRIES HISTOGRAM" (nanoseconds; HISTOGRAM is MAX VALUE:COUNT...), or "error CODE WHAT" and ends with 1. What each client
 * wrote last is read back and compared before anything is printed. */
#include <inttypes.h>
#include <malloc.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "loop.h"
#include "peer.h"
#include "service.h"

#define MILLISECOND UINT64_C(1000000)
#define WARM_UP (200 * MILLISECOND)

struct client {
    void *connection;
    unsigned char *data;
    uint64_t writes, created;
    bool has_created;
    unsigned seed;
};

static const struct peer *peer;
static size_t bytes;
static unsigned clients;
static uint64_t created_before;

/* No two writes of a client have the same bytes: their number is at both ends. */
static void change(struct client *c) {
    uint64_t number = ++c->writes;
    memcpy(c->data, &number, sizeof number);
    memcpy(c->data + bytes - sizeof number, &number, sizeof number);
}

static void write_one(void *context, uint64_t number, void *buffer) {
    struct client *c = context;
    (void)number, (void)buffer;
    change(c);
    peer->overwrite(c->connection, c->data, bytes);
}

static void read_one(void *context, uint64_t number, void *buffer) {
    struct client *c = context;
    (void)number;
    peer->read(c->connection, buffer, bytes);
}

static void write_and_read_one(void *context, uint64_t number, void *buffer) {
    write_one(context, number, buffer);
    read_one(context, number, buffer);
}

/* Nine reads to one write, each of any client's section. */
static void mix_one(void *context, uint64_t number, void *buffer) {
    struct client *c = context;
    peer->turn_to(c->connection, (unsigned)rand_r(&c->seed) % clients);
    (rand_r(&c->seed) % 10 == 0 ? write_one : read_one)(context, number, buffer);
}

static void create_one(void *context, uint64_t number, void *buffer) {
    struct client *c = context;
    (void)buffer;
    change(c);
    c->has_created = true;
    c->created = created_before + number;
    peer->create(c->connection, c->created, c->data, bytes);
}

static void count_one(void *context, uint64_t number, void *buffer) {
    struct client *c = context;
    (void)number, (void)buffer;
    redis_count(c->connection);
}

static void connect_client(struct client *c, unsigned number, char **argv, enum durability durability) {
    c->connection = peer->connect(argv[2], argv[3], durability, number, bytes, argv[8] != NULL);
    c->seed = number;
    c->data = malloc(bytes);
    if (c->data == NULL)
        service_give_up(0, "out of memory");
    for (size_t i = 0; i < bytes; i++)
        c->data[i] = (unsigned char)((i * 167) ^ (i >> 8) ^ number);
    write_one(c, 0, NULL);
}

static void check_and_disconnect(struct client *c) {
    unsigned char *seen = malloc(bytes);
    if (seen == NULL)
        service_give_up(0, "out of memory");
    if (c->has_created)
        peer->read_created(c->connection, c->created, seen, bytes);
    else
        peer->read(c->connection, seen, bytes);
    if (memcmp(seen, c->data, bytes) != 0)
        service_give_up(0, "what was read back is not what was written last");
    free(seen);
    free(c->data);
    peer->disconnect(c->connection);
}

/* hiredis allocates and frees buffers for each command. By default glibc returns large ones to the kernel, and the page faults of the
 * next ones would halve the rate of large writes to Redis. */
static void keep_freed_memory(void) {
    const int kept_bytes = 32 << 20;
    if (mallopt(M_MMAP_THRESHOLD, kept_bytes) != 1 || mallopt(M_TRIM_THRESHOLD, kept_bytes) != 1)
        service_give_up(0, "mallopt has refused its thresholds");
}

int main(int argc, char **argv) {
    if (argc != 8 && argc != 9) {
        fprintf(stderr, "measure: this program is run by ./checkpoint bench --peers\n");
        return 2;
    }
    keep_freed_memory();
    const char *operation = argv[4];
    clients = (unsigned)atoi(argv[6]);
    peer = strcmp(argv[1], "redis") == 0 ? &redis_peer : &checkpoint_peer;
    bytes = strtoul(argv[5], NULL, 10);
    bool creates = strcmp(operation, "create") == 0;
    bool mixes = strcmp(operation, "mix") == 0;
    struct client *all = calloc(clients, sizeof *all);
    if (all == NULL || bytes < sizeof(uint64_t))
        service_give_up(0, "no memory, or no such size");
    for (unsigned i = 0; i < clients; i++)
        connect_client(&all[i], i, argv, strcmp(operation, "async-write") == 0 ? ONE_REPLICA : ALL_REPLICAS);

    struct loop loop = {
        .operation = creates ? create_one : mixes ? mix_one : strcmp(operation, "read") == 0 ? read_one : write_one,
        .context = all,
        .context_step = sizeof *all,
        .buffer_bytes = bytes,
        .outstanding = clients,
        .nanoseconds = WARM_UP,
        .operations_max = UINT64_MAX,
    };
    if (strcmp(operation, "count") == 0)
        loop.operation = count_one;
    if (strcmp(operation, "write-read") == 0)
        loop.operation = write_and_read_one;
    struct outcome *outcome = loop_run(&loop);
    created_before = outcome->latencies.count;
    free(outcome);
    loop.nanoseconds = strtoul(argv[7], NULL, 10) * MILLISECOND;
    outcome = loop_run(&loop);
    for (unsigned i = clients; i-- > 0;) { /* The first one may own the handle of all. */
        if (mixes) {
            peer->turn_to(all[i].connection, i);
            write_one(&all[i], 0, NULL);
        }
        check_and_disconnect(&all[i]);
    }
    printf("%" PRIu64 " %" PRIu64, outcome->elapsed, outcome->retries);
    histogram_print(stdout, &outcome->latencies);
    printf("\n");
    free(outcome);
    free(all);
    return 0;
}
