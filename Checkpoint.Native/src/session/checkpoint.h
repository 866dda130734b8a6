/*
 * Open checkpoint handles and their iterations. With the client's lock held unless said otherwise.
 */
#ifndef CKPT_CHECKPOINT_H
#define CKPT_CHECKPOINT_H

#include "session/client.h"

/*
 * Among a handle's open flags, and never sent: the program asked for WR_ALL_REPLICAS together with an asynchronous option. The checkpoint is
 * synchronous, and the calls that are meant for an asynchronous one succeed without anything to do.
 */
enum { OPENED_AS_ASYNCHRONOUS = 0x100 };

/* The open flags for the host. It takes no handle without a mode, so that one gets READ there, and Read checks the mode here. */
SaCkptCheckpointOpenFlagsT checkpoint_host_flags(SaCkptCheckpointOpenFlagsT flags);

/*
 * Makes a handle of what the host has opened over the connection `session`. If that is gone, the handle is attached again; without memory the
 * host is told to close it, and NULL is the answer. The handle table has the only reference. It is tracked if the program wants that.
 */
struct checkpoint *checkpoint_adopt(
    struct client *client, const struct opened *opened, SaCkptCheckpointOpenFlagsT flags, const uint8_t *name, uint16_t name_length,
    uint64_t session);

/* The handle and its iterations end; its callbacks are cancelled. False when another thread has done so. The caller has a reference. */
bool checkpoint_retire(struct checkpoint *checkpoint);

/* The connection is lost; a new one is there. */
void checkpoints_detach(struct client *client);
void checkpoints_attach(struct client *client);

/* The host has given it that handle over this connection. */
void checkpoint_attached(struct checkpoint *checkpoint, uint64_t host_handle);

/* The handle of the host over this connection, or NULL. */
struct checkpoint *checkpoint_of_host(struct client *client, uint64_t host_handle);

/* Begins or ends tracking, as the program wants it now. False when there is no memory to begin. */
bool checkpoint_track(struct checkpoint *checkpoint);

/* An event has arrived for it. */
void checkpoint_consume(struct checkpoint *checkpoint);

/* Gives the host credit for the events that have arrived. */
void checkpoints_give_credit(struct client *client);

/* The host ends a handle or iteration that nobody has here; its answer is of no interest. */
void checkpoint_give_back(struct client *client, enum command command, uint64_t number);

/* With a reference, or NULL; without the lock. */
struct checkpoint *checkpoint_find(SaCkptCheckpointHandleT handle);
struct iteration *iteration_find(SaCkptSectionIterationHandleT handle);

/* NULL when there is no memory; else with the caller's reference besides the table's. */
struct iteration *iteration_adopt(struct checkpoint *checkpoint, uint64_t host_iteration, uint64_t session);
bool iteration_retire(struct iteration *iteration);

#endif
