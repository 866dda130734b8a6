/* Redis, through hiredis. The address is a port on loopback, or the path of a Unix socket.
 * PORT:PASSWORD is the Redis endpoint of one of our hosts, which needs no WAIT. */
#include <hiredis/hiredis.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "peer.h"
#include "service.h"

/* Answered at once when the replicas have it; a replica that is away must end the measurement, not make it look slow. */
#define WAIT_COMMAND "WAIT 2 10000"
#define REPLICAS 2

struct connection {
    redisContext *redis;
    enum durability durability;
    const char *name;
    char key[128];
};

static void turn_to(void *connection, unsigned client) {
    struct connection *c = connection;
    snprintf(c->key, sizeof c->key, "%s-%u", c->name, client);
}

static redisReply *answer(struct connection *c, int type) {
    redisReply *reply = NULL;
    if (redisGetReply(c->redis, (void **)&reply) != REDIS_OK)
        service_give_up(0, c->redis->errstr);
    if (reply->type != type)
        service_give_up(0, reply->type == REDIS_REPLY_ERROR ? reply->str : "Redis gave another kind of answer");
    return reply;
}

static void *connect_one(const char *address, const char *name, enum durability durability, unsigned client, size_t bytes, bool shares) {
    struct connection *c = calloc(1, sizeof *c);
    (void)bytes, (void)shares; /* A connection of hiredis is for one thread. */
    if (c == NULL)
        service_give_up(0, "out of memory");
    c->redis = address[0] == '/' || address[0] == '.' ? redisConnectUnix(address) : redisConnect("127.0.0.1", atoi(address));
    if (c->redis == NULL || c->redis->err != 0)
        service_give_up(0, c->redis == NULL ? "out of memory" : c->redis->errstr);
    const char *password = address[0] == '/' || address[0] == '.' ? NULL : strchr(address, ':');
    if (password != NULL) {
        redisAppendCommand(c->redis, "AUTH %s", password + 1);
        freeReplyObject(answer(c, REDIS_REPLY_STATUS));
    }
    c->durability = password == NULL ? durability : ONE_REPLICA;
    c->name = name;
    turn_to(c, client);
    return c;
}

/* Both commands leave in one piece, and both answers are read. */
static void overwrite(void *connection, const void *data, size_t bytes) {
    struct connection *c = connection;
    redisAppendCommand(c->redis, "SET %s %b", c->key, data, bytes);
    if (c->durability == ALL_REPLICAS)
        redisAppendCommand(c->redis, WAIT_COMMAND);
    freeReplyObject(answer(c, REDIS_REPLY_STATUS));
    if (c->durability == ONE_REPLICA)
        return;
    redisReply *replicas = answer(c, REDIS_REPLY_INTEGER);
    if (replicas->integer != REPLICAS)
        service_give_up(0, "Redis has not written to both replicas");
    freeReplyObject(replicas);
}

static void read_one(void *connection, void *buffer, size_t bytes) {
    struct connection *c = connection;
    redisAppendCommand(c->redis, "GET %s", c->key);
    redisReply *reply = answer(c, REDIS_REPLY_STRING);
    if ((size_t)reply->len != bytes)
        service_give_up(0, "Redis returned another number of bytes than were set");
    memcpy(buffer, reply->str, bytes);
    freeReplyObject(reply);
}

void redis_count(void *connection) {
    struct connection *c = connection;
    redisAppendCommand(c->redis, "INCR %s-count", c->name);
    freeReplyObject(answer(c, REDIS_REPLY_INTEGER));
}

static void disconnect(void *connection) {
    struct connection *c = connection;
    redisAppendCommand(c->redis, "DEL %s", c->key);
    freeReplyObject(answer(c, REDIS_REPLY_INTEGER));
    redisFree(c->redis);
    free(c);
}

const struct peer redis_peer = {connect_one, turn_to, overwrite, read_one, NULL, NULL, disconnect};
