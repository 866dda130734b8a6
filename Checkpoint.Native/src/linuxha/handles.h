/* The handles of A.01.01: small positive ints, counted up for each kind. Thread-safe; entries go in and out as copies. */
#ifndef HA_HANDLES_H
#define HA_HANDLES_H

#include "linuxha/types.h"

/* A request is an asynchronous call whose callback has not run. Its number is the core's invocation. */
enum ha_kind { HA_LIBRARY, HA_CHECKPOINT, HA_ITERATOR, HA_REQUEST, HA_KINDS };

struct ha_section {
    struct ha_section *next;
    struct ha_descriptor descriptor;
};

struct ha_entry {
    int number;
    /* The core's handle of a library or a checkpoint. */
    SaUint64T core;
    /* Of a library. */
    struct ha_callbacks callbacks;
    unsigned fork_generation;
    /* Of a checkpoint or a request. It ends with its library, and a request also with its checkpoint. */
    int library;
    int checkpoint;
    int invocation;
    unsigned long flags;
    SaCkptCheckpointCreationAttributesT attributes;
    /* What an iterator has yet to return. The table owns them. */
    struct ha_section *sections;
};

/* Sets the entry's number. False: no memory. */
bool ha_add(enum ha_kind kind, struct ha_entry *entry);

/* False if the pointer is NULL, or the number is no handle. */
bool ha_find(enum ha_kind kind, const int *number, struct ha_entry *entry);

/* The same, but also removes the entry and those that belong to it. Iterators are removed with the last library. */
bool ha_remove(enum ha_kind kind, const int *number, struct ha_entry *entry);

/* Gives a library that was inherited through fork its new session. False if it has one by now, or has ended. */
bool ha_renew(const struct ha_entry *library);

bool ha_is_initialized(void);

/* The iterator's next section, which is then the caller's; NULL at its end. */
struct ha_section *ha_take_section(int iterator);
void ha_free_sections(struct ha_section *sections);

#endif
