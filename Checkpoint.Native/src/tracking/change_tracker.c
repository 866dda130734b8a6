#include "tracking/change_tracker.h"

#include <stdlib.h>

/* Below the sequence of every section, so a comparison finds all of them changed. */
#define BEFORE_ALL INT64_C(-1)

/* After a restore, sequences continue at the view's number shifted by so many bits (docs/WIRE.md). */
enum { RESTORE_SHIFT = 40 };

struct comparison {
    uint32_t number;
    uint32_t cursor;
    /* Every page shows at least the updates up to here. */
    int64_t position;
    bool is_running;
    /* No update was missed since the start, so it only learns the ids. */
    bool is_first;
};

struct change_tracker {
    struct change_queue queue;
    struct comparison comparison;
    /* The number of the last comparison that has reached its end. */
    uint32_t last_ended;
    uint64_t pages;
    /* Of the last update or gap. */
    int64_t position;
    /* Every change up to here has had its callback, or has one due. */
    int64_t complete_to;
    /* It rises whenever a read that is on its way may return a section for which no update will follow. */
    uint64_t ticket;
    /* A read with a lower ticket may have been answered by a replica that was behind the last subscription. */
    uint64_t subscribed_ticket;
    bool is_subscribed;
    /* A subscription has succeeded or failed. */
    bool has_begun;
    bool is_starting;
    /* Updates were missed since the last comparison began. */
    bool has_gap;
    /* Every section is to be told, from the next comparison on. */
    bool tells_all;
    bool has_doubts;
    bool is_readable;
};

struct change_tracker *tracker_create(const struct queue_limits *limits)
{
    struct change_tracker *tracker = calloc(1, sizeof *tracker);
    if (tracker == NULL)
        return NULL;
    tracker->queue.limits = *limits;
    tracker->complete_to = BEFORE_ALL;
    tracker->is_starting = true;
    tracker->is_readable = true;
    return tracker;
}

void tracker_destroy(struct change_tracker *tracker)
{
    if (tracker != NULL)
        change_queue_destroy(&tracker->queue);
    free(tracker);
}

/* ---- sections ---- */

static void tell_all(struct change_tracker *tracker)
{
    tracker->tells_all = true;
    tracker->has_gap = true;
}

/* NULL when there is no memory. A later comparison then finds the section if it still exists, and the operator hears of the risk. */
static struct known_section *section_of(struct change_tracker *tracker, struct section_id id)
{
    struct known_section *section = change_queue_section(&tracker->queue, id);
    if (section == NULL) {
        tracker->queue.has_overflowed = true;
        tell_all(tracker);
    }
    return section;
}

static void set_seen(struct change_tracker *tracker, struct known_section *section)
{
    if (section->seen_in != tracker->comparison.number)
        section->is_replaced = false;
    section->seen_in = tracker->comparison.number;
}

static void set_existing(struct change_tracker *tracker, struct known_section *section)
{
    change_queue_set_existing(&tracker->queue, section);
    set_seen(tracker, section);
}

static void set_deleted(struct change_tracker *tracker, struct known_section *section, bool is_to_tell)
{
    if (!change_queue_set_deleted(&tracker->queue, section, is_to_tell))
        tracker->ticket++;
}

/* Programs take the size 0 for a deletion, so a section whose size is unknown waits for a comparison. */
static void tell_merged(struct change_tracker *tracker, struct known_section *section)
{
    if (section->has_size) {
        change_queue_mark(&tracker->queue, section);
        return;
    }
    section->is_in_doubt = true;
    set_seen(tracker, section);
    tracker->has_doubts = true;
}

/* What the program has of this section may be wrong. */
static void tell_again(struct change_tracker *tracker, struct section_id id)
{
    struct known_section *section = section_of(tracker, id);
    if (section == NULL)
        return;
    section->is_known_to_program = true;
    if (section->exists || tracker_is_comparing(tracker))
        tell_merged(tracker, section);
    else
        set_deleted(tracker, section, true);
}

/* ---- comparisons ---- */

static void begin_comparison(struct change_tracker *tracker)
{
    struct comparison *comparison = &tracker->comparison;
    comparison->number++;
    comparison->cursor = 0;
    comparison->position = tracker->position;
    comparison->is_running = true;
    comparison->is_first = tracker->is_starting && !tracker->has_gap;
    if (tracker->tells_all)
        tracker->complete_to = BEFORE_ALL;
    tracker->has_gap = false;
    tracker->tells_all = false;
    tracker->has_doubts = false;
    tracker->ticket++;
}

static void compare(struct change_tracker *tracker, const struct listed_section *listed)
{
    struct known_section *section = section_of(tracker, (struct section_id){listed->id, listed->id_length});
    if (section == NULL)
        return;
    set_existing(tracker, section);
    section->size = (uint64_t)listed->size;
    section->has_size = true;
    bool is_missed = listed->sequence > tracker->complete_to && !tracker->comparison.is_first && !section->is_replaced;
    if (is_missed || section->is_in_doubt)
        change_queue_mark(&tracker->queue, section);
    else if (!section->is_due)
        section->is_known_to_program = true;
}

static void end_comparison(struct change_tracker *tracker)
{
    tracker->comparison.is_running = false;
    tracker->last_ended = tracker->comparison.number;
    tracker->is_starting = false;
    tracker->complete_to = tracker->has_gap ? tracker->comparison.position : tracker->position;
    tracker->ticket++;
}

static void find_deletions(struct change_tracker *tracker)
{
    struct section_set *sections = &tracker->queue.sections;
    struct known_section *next;
    for (struct known_section *section = section_set_next(sections, NULL); section != NULL; section = next) {
        next = section_set_next(sections, section);
        if (section->seen_in != tracker->comparison.number && (section->exists || section->is_in_doubt))
            set_deleted(tracker, section, true);
    }
}

void tracker_on_page(struct change_tracker *tracker, struct page page)
{
    struct listed_section listed;
    while (message_next_listed(&page, &listed))
        compare(tracker, &listed);
    tracker->pages++;
    tracker->comparison.cursor = page.next_cursor;
    if (page.next_cursor == 0) {
        find_deletions(tracker);
        end_comparison(tracker);
    }
    change_queue_verify(&tracker->queue);
}

bool tracker_is_comparing(const struct change_tracker *tracker)
{
    return !tracker->is_subscribed || tracker->is_starting || tracker->has_gap || tracker->comparison.is_running;
}

bool tracker_is_starting(const struct change_tracker *tracker)
{
    return tracker->is_starting;
}

void tracker_compare_again(struct change_tracker *tracker)
{
    tracker->has_gap = true;
}

uint32_t tracker_comparisons(const struct change_tracker *tracker)
{
    return tracker->comparison.number;
}

uint64_t tracker_pages(const struct change_tracker *tracker)
{
    return tracker->pages;
}

/* Under load one comparison may follow the other, so a whole later one is enough. */
bool tracker_has_caught_up(const struct change_tracker *tracker, uint32_t comparisons)
{
    bool is_current = !tracker_is_comparing(tracker) && !tracker->has_doubts;
    bool holds_callbacks_back = !tracker->is_readable && tracker->queue.due_count > 0;
    return (is_current || tracker->last_ended > comparisons) && !holds_callbacks_back;
}

/* ---- requests ---- */

enum tracker_request tracker_next_request(struct change_tracker *tracker)
{
    if (!tracker->is_subscribed)
        return REQUEST_SUBSCRIBE;
    if (tracker->queue.has_overflowed && !tracker->comparison.is_running)
        return REQUEST_REPORT;

    /* Each failed read can raise a doubt, so doubts wait until reads work. */
    bool needs_comparison = tracker->is_starting || tracker->has_gap || (tracker->has_doubts && tracker->is_readable);
    if (needs_comparison && !tracker->comparison.is_running)
        begin_comparison(tracker);

    /* Comparisons may follow each other under load, so a callback that is due does not wait for their end. */
    if (!tracker->is_readable && tracker->queue.due_count > 0)
        return REQUEST_PROBE;
    if (tracker->comparison.is_running)
        return REQUEST_PAGE;
    return tracker->has_doubts ? REQUEST_PROBE : REQUEST_NOTHING;
}

uint32_t tracker_cursor(const struct change_tracker *tracker)
{
    return tracker->comparison.cursor;
}

void tracker_on_subscribed(struct change_tracker *tracker, int64_t position)
{
    /* After a restore any section may have gone back, even to before what a read has returned. */
    if (tracker->has_begun && position >> RESTORE_SHIFT != tracker->position >> RESTORE_SHIFT)
        tell_all(tracker);

    /* This host may be behind the last one, and then tells some updates again. */
    if (!tracker->has_begun || position < tracker->complete_to)
        tracker->complete_to = position;
    tracker->position = position;
    tracker->is_subscribed = true;
    tracker->has_begun = true;
    tracker->subscribed_ticket = ++tracker->ticket;
}

void tracker_on_unsubscribed(struct change_tracker *tracker)
{
    tracker->is_subscribed = false;
    tracker->has_begun = true;
    tracker->has_gap = true;
    tracker->is_readable = false;
    tracker->comparison.is_running = false;
}

void tracker_on_readable(struct change_tracker *tracker)
{
    tracker->is_readable = true;
}

void tracker_on_reported(struct change_tracker *tracker)
{
    tracker->queue.has_overflowed = false;
}

/* ---- updates ---- */

enum delivery { DELIVERY_OWN, DELIVERY_EXACT, DELIVERY_MERGED };

/* A creation without data gets no callback of its own. But it hides a missed deletion from the comparison, which finds the id in use. */
static bool hides_deletion(const struct change_tracker *tracker, const struct known_section *section)
{
    return section->is_in_doubt || (section->exists && tracker_is_comparing(tracker));
}

static void apply_change(struct change_tracker *tracker, const struct change_read *change, enum delivery delivery)
{
    struct known_section *section = section_of(tracker, (struct section_id){change->id, change->id_length});
    if (section == NULL)
        return;
    bool is_handled = delivery == DELIVERY_OWN || (delivery == DELIVERY_EXACT && change_is_told(change));
    bool is_to_tell = !is_handled && (change_is_told(change) || hides_deletion(tracker, section));
    if (change_is_deletion(change)) {
        /* The first comparison may not yet have listed a section that the program has had for long. */
        section->is_known_to_program |= tracker->is_starting;
        set_deleted(tracker, section, is_to_tell);
        return;
    }
    uint64_t end = (uint64_t)change->offset + (uint64_t)change->size;
    bool is_whole = change->kind != TOLD_WRITTEN;
    section->has_size = is_whole || (section->has_size && section->exists);
    section->size = is_whole || end > section->size ? end : section->size;
    set_existing(tracker, section);
    section->is_replaced |= is_whole && (is_handled || is_to_tell);
    section->is_known_to_program |= is_handled || (change->kind != TOLD_CREATED && tracker->is_starting);
    if (is_to_tell)
        tell_merged(tracker, section);
}

void tracker_on_update(struct change_tracker *tracker, const struct changed *changed)
{
    if (!tracker->is_subscribed)
        return;
    tracker->position = changed->position;
    if (!tracker_is_comparing(tracker))
        tracker->complete_to = changed->position;

    /* An update shows that there was an active replica, which is enough while no callback is held back. */
    if (tracker->queue.due_count == 0)
        tracker->is_readable = true;
    enum delivery delivery = DELIVERY_OWN;
    if (!changed->is_own)
        delivery = change_queue_add_exact(&tracker->queue, *changed) ? DELIVERY_EXACT : DELIVERY_MERGED;
    struct changed rest = *changed;
    for (uint32_t i = 0; i < changed->count; i++) {
        struct change_read change;
        message_next_change(&rest, &change);
        apply_change(tracker, &change, delivery);
    }
    change_queue_verify(&tracker->queue);
}

void tracker_on_gap(struct change_tracker *tracker, int64_t position)
{
    if (!tracker->is_subscribed)
        return;
    tracker->position = position;
    tracker->has_gap = true;
}

/* ---- the program ---- */

uint64_t tracker_read_ticket(const struct change_tracker *tracker)
{
    return tracker->ticket;
}

/* Without a subscription, the read may come from a replica that lacks updates which have been told already. */
static bool may_be_old(const struct change_tracker *tracker, uint64_t ticket)
{
    return !tracker->is_subscribed || ticket < tracker->subscribed_ticket;
}

void tracker_on_missing(struct change_tracker *tracker, struct section_id id, uint64_t ticket)
{
    struct known_section *section = section_set_find(&tracker->queue.sections, id);
    if (section != NULL && may_be_old(tracker, ticket))
        tell_again(tracker, id);
    change_queue_verify(&tracker->queue);
}

void tracker_on_read(struct change_tracker *tracker, struct section_id id, uint64_t ticket)
{
    struct known_section *section = section_set_find(&tracker->queue.sections, id);
    bool may_be_forgotten = section == NULL && ticket != tracker->ticket;
    if (may_be_old(tracker, ticket) || may_be_forgotten) {
        tell_again(tracker, id);
    } else if (section != NULL) {
        section->is_known_to_program = true;
    } else if ((section = section_of(tracker, id)) != NULL) {
        set_existing(tracker, section);
        section->is_known_to_program = true;
    }
    change_queue_verify(&tracker->queue);
}

/* The reads of these callbacks would fail too. */
static void merge_exact_callbacks(struct change_tracker *tracker)
{
    struct notification *notification;
    while ((notification = change_queue_take_exact(&tracker->queue)) != NULL) {
        for (SaUint32T i = 0; i < notification->count; i++) {
            const SaCkptSectionIdT *id = &notification->elements[i].sectionId;
            tell_again(tracker, (struct section_id){id->id, id->idLen});
        }
        free(notification);
    }
}

void tracker_on_failed_read(struct change_tracker *tracker, struct section_id id)
{
    tracker->is_readable = false;
    merge_exact_callbacks(tracker);
    tell_again(tracker, id); /* The program may have taken the failure for a deletion. */
    change_queue_verify(&tracker->queue);
}

void tracker_on_failed_iteration(struct change_tracker *tracker)
{
    tracker->is_readable = false;
    tell_all(tracker);
}

size_t tracker_callbacks_due(const struct change_tracker *tracker)
{
    return tracker->queue.exact_count + (tracker->is_readable ? tracker->queue.due_count : 0);
}

struct notification *tracker_take(struct change_tracker *tracker)
{
    if (tracker_callbacks_due(tracker) == 0)
        return NULL;
    struct notification *notification = change_queue_take_exact(&tracker->queue);
    if (notification == NULL)
        notification = change_queue_take_merged(&tracker->queue);
    change_queue_verify(&tracker->queue);

    /* Without memory the callback waits for the answer to a probe, so that a blocking dispatch does not spin. */
    if (notification == NULL)
        tracker->is_readable = false;
    return notification;
}
