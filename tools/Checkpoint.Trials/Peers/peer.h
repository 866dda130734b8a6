/* A service under measurement, as each of several clients uses it: a connection and one section (or key) of its own. What fails ends the
 * process (service_give_up). */
#ifndef PEERS_PEER_H
#define PEERS_PEER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum durability {
    ALL_REPLICAS, /* a write is answered when it is in the memory of three processes */
    ONE_REPLICA,  /* when it is in the memory of one, which the others follow */
};

struct peer {
    /* Returns the client's connection. Called for one client after the other, from 0; its section has so many bytes.
     * With `shares`, all clients use one library handle and one checkpoint handle, where the service's library allows it. */
    void *(*connect)(const char *address, const char *name, enum durability durability, unsigned client, size_t bytes, bool shares);
    /* From now on the connection reads and writes the section of that client. */
    void (*turn_to)(void *connection, unsigned client);
    void (*overwrite)(void *connection, const void *data, size_t bytes);
    void (*read)(void *connection, void *buffer, size_t bytes);
    /* One more section, never created before. NULL where there is no such thing. */
    void (*create)(void *connection, uint64_t number, const void *data, size_t bytes);
    void (*read_created)(void *connection, uint64_t number, void *buffer, size_t bytes);
    void (*disconnect)(void *connection);
};

extern const struct peer checkpoint_peer, redis_peer;

/* Increments one key that all connections of redis_peer share. */
void redis_count(void *connection);

#endif
