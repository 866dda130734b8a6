/*
 * The rules of tracking for one checkpoint handle: after the last change of a section, a callback for it follows (S20).
 * Pure: it has no clock, lock or I/O, and the simulation runs it against the hosts' machines.
 *
 *   not subscribed --subscribed--> comparing --last page--> current --gap--> comparing
 *         ^------------- the connection or the host's replica is lost -------------'
 *
 * A comparison lists all sections while updates keep coming. A listed section whose sequence is above `complete_to` has changed, and a
 * known one that is not listed was deleted. The first comparison only learns the ids.
 *
 * A program reads a section in its callback, and cannot tell a deleted section from a missing active replica. So after a failed read the
 * section gets another callback, and merged callbacks wait until reads work again.
 */
#ifndef CKPT_CHANGE_TRACKER_H
#define CKPT_CHANGE_TRACKER_H

#include "tracking/change_queue.h"

struct change_tracker;

/* What the tracker needs from the host next. */
enum tracker_request {
    REQUEST_NOTHING,
    REQUEST_SUBSCRIBE,
    /* The page of sections at tracker_cursor. */
    REQUEST_PAGE,
    /* Any read, to learn whether reads work. */
    REQUEST_PROBE,
    /* The operator has to hear that callbacks were dropped. */
    REQUEST_REPORT
};

/* NULL when there is no memory. */
struct change_tracker *tracker_create(const struct queue_limits *limits);
void tracker_destroy(struct change_tracker *tracker);

/* ---- the host ---- */

/* The caller has one request on its way at a time, and repeats it until it can call the function for its answer. */
enum tracker_request tracker_next_request(struct change_tracker *tracker);
uint32_t tracker_cursor(const struct change_tracker *tracker);

/* Every update after this position follows. */
void tracker_on_subscribed(struct change_tracker *tracker, int64_t position);

/* The page is well-formed. */
void tracker_on_page(struct change_tracker *tracker, struct page page);

void tracker_on_readable(struct change_tracker *tracker);
void tracker_on_reported(struct change_tracker *tracker);

/* One committed update. */
void tracker_on_update(struct change_tracker *tracker, const struct changed *changed);

/* Updates up to this position were not told. */
void tracker_on_gap(struct change_tracker *tracker, int64_t position);

/* No more updates come, or a subscription has failed. The request on its way is given up. */
void tracker_on_unsubscribed(struct change_tracker *tracker);

/* ---- the program ---- */

/* Taken before a read begins, and given back with its outcome. */
uint64_t tracker_read_ticket(const struct change_tracker *tracker);

/* A read or an iteration has returned the section. */
void tracker_on_read(struct change_tracker *tracker, struct section_id id, uint64_t ticket);

/* A read has found that the section does not exist. */
void tracker_on_missing(struct change_tracker *tracker, struct section_id id, uint64_t ticket);

/* A read has failed, and not because the section is missing. */
void tracker_on_failed_read(struct change_tracker *tracker, struct section_id id);

/* An iteration has ended early, so the program may lack any section. */
void tracker_on_failed_iteration(struct change_tracker *tracker);

/* How many callbacks can be taken now. */
size_t tracker_callbacks_due(const struct change_tracker *tracker);

/* The next callback, which the caller frees, or NULL. */
struct notification *tracker_take(struct change_tracker *tracker);

/* Whether it has yet to find out which sections there are, or which have changed. */
bool tracker_is_comparing(const struct change_tracker *tracker);

/* Whether it has not yet learned the ids of the sections that existed at its start. */
bool tracker_is_starting(const struct change_tracker *tracker);

/* ---- a takeover ---- */

/* Changes may have been missed, although the host has told no gap. */
void tracker_compare_again(struct change_tracker *tracker);

/* How many comparisons have begun, and how many pages they have had. */
uint32_t tracker_comparisons(const struct change_tracker *tracker);
uint64_t tracker_pages(const struct change_tracker *tracker);

/* Whether a callback can be taken for each update and gap that it knew of when so many comparisons had begun. */
bool tracker_has_caught_up(const struct change_tracker *tracker, uint32_t comparisons);

#endif
