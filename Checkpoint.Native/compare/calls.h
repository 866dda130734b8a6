/* The random calls. Each draws its arguments, names its edges, and keeps a model up to date. The model only finds edges; it judges no result. */
#ifndef COMPARE_CALLS_H
#define COMPARE_CALLS_H

#include "library.h"
#include "transcript.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))
/* One of the arguments. */
#define PICK(...) ((const SaInt64T[]){__VA_ARGS__})[draw(COUNT(((const SaInt64T[]){__VA_ARGS__})))]
/* The usual value, or sometimes one of the others. */
#define MOSTLY(usual, ...) (draw(10) > 0 ? (SaInt64T)(usual) : PICK(__VA_ARGS__))

enum { IDS = 8, SECTION_BYTES = 64 };

struct section {
    bool exists;
    SaSizeT size;
};

struct checkpoint {
    SaCkptCheckpointCreationAttributesT attributes;
    SaTimeT retention;
    bool is_unlinked;
    bool lacks_active_replica;
    bool has_set_expiration;
    bool has_past_expiration;
    unsigned opens;
    unsigned section_count;
    struct section sections[IDS];
};

struct handle {
    SaCkptCheckpointHandleT value;
    SaCkptCheckpointOpenFlagsT mode;
    /* NULL if the handle is not open. */
    struct checkpoint *checkpoint;
};

/* A number below the bound, from the seed's sequence. */
unsigned draw(size_t bound);
/* Gives a service the time to delete what has just expired. */
void settle(void);

/* Returns false if the library could not be initialized. */
bool calls_begin(SaVersionT version);
void calls_end(void);
/* Draws a handle for a call that needs this mode. Returns NULL if there is none. */
struct handle *draw_handle(const char *call, SaCkptCheckpointOpenFlagsT mode);
/* The mode, if the client is one of B.02, which needs a mode for more calls. */
SaCkptCheckpointOpenFlagsT in_b02(SaCkptCheckpointOpenFlagsT mode);

void call_open(void);
void call_close(void);
void call_unlink(void);
void call_retention(void);
void call_activate(void);
void call_status(void);
void call_synchronize(void);

void call_create(void);
void call_delete(void);
void call_expire(void);
void call_iterate(void);
void call_write(void);
void call_overwrite(void);
void call_read(void);

#endif
