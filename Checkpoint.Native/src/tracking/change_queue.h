/*
 * The callbacks that are due for one tracked checkpoint handle, and the sections that they are about.
 *
 * While the program keeps up, each update waits as an exact callback. Otherwise a changed section is only marked, and gets one merged
 * callback however often it changes. Exact callbacks come first, and no further one is queued while a merged one is due.
 */
#ifndef CKPT_CHANGE_QUEUE_H
#define CKPT_CHANGE_QUEUE_H

#include "base/ais.h"
#include "tracking/section_set.h"
#include "wire/message.h"

/* The arguments of one callback. The ids lie behind the elements, so one free() releases it. */
struct notification {
    struct notification *next;
    size_t bytes;
    bool is_merged;
    SaUint32T count;
    SaCkptIOVectorElementT elements[];
};

struct queue_limits {
    /* Exact callbacks that may wait, and their bytes. */
    size_t exact;
    size_t exact_bytes;
    /* With so many deletions due, a section of which the program never learned gets no callback for its deletion. */
    size_t unknown_deletions;
    /* Deletions that may be due beyond the largest number of sections that have existed together. */
    size_t deletions;
};

/* The invariants beside the fields hold between two steps of the tracker. */
struct change_queue {
    struct queue_limits limits;

    /* A section that does not exist has the size 0, and is kept only while its callback is due or in doubt. */
    struct section_set sections;
    /* Counts the sections that exist, and is at most the peak. */
    size_t existing;
    size_t existing_peak;

    /* A list of exact_count callbacks with exact_bytes in all. None is empty or merged, and there are at most limits.exact. */
    struct notification *first_exact;
    struct notification *last_exact;
    size_t exact_count;
    size_t exact_bytes;

    /* A list of due_count sections, linked both ways. It has exactly those of the set that are marked as due. */
    struct known_section *first_due;
    struct known_section *last_due;
    size_t due_count;

    /* A deletion that the program must hear of was dropped at the limit. */
    bool has_overflowed;
};

void change_queue_destroy(struct change_queue *queue);

/* Aborts if an invariant is broken. It walks all sections, so only the builds for the tracker's test and for the simulation have it. */
#ifdef VERIFY_INVARIANTS
void change_queue_verify(const struct change_queue *queue);
#else
#define change_queue_verify(queue) ((void)(queue))
#endif

/* Whether programs get a callback for such a change. As in OpenSAF, they get none for a creation without data. */
bool change_is_told(const struct change_read *change);

bool change_is_deletion(const struct change_read *change);

/* Queues the update as it is. False when it must be merged instead. An update of which nothing is told needs no room. */
bool change_queue_add_exact(struct change_queue *queue, struct changed changed);

/* Removes the oldest exact callback, which is the caller's then. NULL when there is none. */
struct notification *change_queue_take_exact(struct change_queue *queue);

/* The same for the oldest merged callback, of which there must be one. NULL when there is no memory. */
struct notification *change_queue_take_merged(struct change_queue *queue);

/* Finds a section, or adds it as one that does not exist. NULL when there is no memory. */
struct known_section *change_queue_section(struct change_queue *queue, struct section_id id);

void change_queue_set_existing(struct change_queue *queue, struct known_section *section);

/* Makes a merged callback due for a section whose size is known. */
void change_queue_mark(struct change_queue *queue, struct known_section *section);

/* The section is gone, and may be freed here. False when its deletion was to be told, and was dropped at a limit. */
bool change_queue_set_deleted(struct change_queue *queue, struct known_section *section, bool is_to_tell);

#endif
