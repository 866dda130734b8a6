/*
 * The change tracker's rules that the simulation does not reach, as a transcript: its limits, own updates, and failed reads.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tracking/change_tracker.h"

enum { MESSAGE_BYTES = 256, SIZE = 10 };

static const struct queue_limits LIMITS = {.exact = 2, .exact_bytes = 1 << 20, .unknown_deletions = 2, .deletions = 3};

static struct change_tracker *tracker;
static int64_t position;

static struct section_id id_of(const char *text)
{
    return (struct section_id){(const uint8_t *)text, (uint16_t)strlen(text)};
}

static void update(uint8_t kind, const char *id, int64_t offset, int64_t size, bool is_own)
{
    uint8_t bytes[MESSAGE_BYTES];
    struct wire_writer writer;
    wire_writer_init(&writer, bytes, sizeof bytes);
    wire_put_u8(&writer, kind);
    wire_put_short_bytes(&writer, id, (uint16_t)strlen(id));
    wire_put_i64(&writer, offset);
    wire_put_i64(&writer, size);
    struct changed changed = {.position = ++position, .count = 1, .is_own = is_own};
    wire_reader_init(&changed.changes, bytes, wire_written(&writer));
    tracker_on_update(tracker, &changed);
}

static void create(const char *id)
{
    update(TOLD_CREATED, id, 0, SIZE, false);
}

static void delete(const char *id)
{
    update(TOLD_DELETED, id, 0, 0, false);
}

/* Answers the comparison that the tracker wants with one page. Each letter is a section, and all have this sequence. */
static void list(const char *letters, int64_t sequence)
{
    uint8_t bytes[MESSAGE_BYTES] = {0};
    struct wire_writer writer;
    if (tracker_next_request(tracker) != REQUEST_PAGE)
        printf("no comparison is wanted\n");
    wire_writer_init(&writer, bytes, sizeof bytes);
    for (const char *letter = letters; *letter != '\0'; letter++) {
        wire_put_short_bytes(&writer, letter, 1);
        wire_put_i64(&writer, sequence);
        wire_put_i64(&writer, SA_TIME_END);
        wire_put_i64(&writer, SIZE);
        wire_put_u8(&writer, 0);
        wire_put_i64(&writer, 0);
    }
    struct page page = {.next_cursor = 0};
    wire_reader_init(&page.sections, bytes, wire_written(&writer));
    tracker_on_page(tracker, page);
}

static void start(const char *letters)
{
    tracker_destroy(tracker);
    tracker = tracker_create(&LIMITS);
    position = 100;
    tracker_on_subscribed(tracker, position);
    list(letters, 1);
}

static void reconnect(void)
{
    tracker_on_unsubscribed(tracker);
    tracker_on_subscribed(tracker, position);
    tracker_on_readable(tracker);
}

static void dispatch(const char *what)
{
    printf("%s:", what);
    struct notification *notification;
    while ((notification = tracker_take(tracker)) != NULL) {
        const SaCkptIOVectorElementT *element = &notification->elements[0];
        printf(" %.*s=%u+%u", element->sectionId.idLen, element->sectionId.id, (unsigned)element->dataOffset, (unsigned)element->dataSize);
        free(notification);
    }
    printf("%s\n", tracker_next_request(tracker) == REQUEST_REPORT ? " and a report" : "");
}

static void keeping_up_and_merging(void)
{
    start("a");
    update(TOLD_WRITTEN, "a", 4, 2, false);
    update(TOLD_CREATED, "b", 0, 0, false);
    update(TOLD_EXPIRED, "a", 0, 0, false);
    dispatch("a write, a creation without data, and an expiry");

    start("ab");
    for (int i = 0; i < 1000; i++) {
        update(TOLD_WRITTEN, "a", 4, 2, false);
        update(TOLD_WRITTEN, "b", 20, 5, false);
    }
    dispatch("a thousand writes of each");
}

static void sections_that_come_and_go(bool are_read)
{
    start("a");
    create("b");
    create("c");
    for (int i = 0; i < 1000; i++) {
        char id[8];
        (void)snprintf(id, sizeof id, "%d", i);
        create(id);
        if (are_read)
            tracker_on_read(tracker, id_of(id), tracker_read_ticket(tracker));
        delete(id);
    }
    if (!are_read)
        delete("a");
    dispatch(are_read ? "a thousand sections that were read and deleted" : "a thousand sections that came and went unseen");
}

static void a_read_that_a_deletion_overtakes(void)
{
    start("abcd");
    for (const char *id = "abcd"; *id != '\0'; id++)
        delete((char[]){*id, '\0'});
    create("x");
    uint64_t ticket = tracker_read_ticket(tracker);
    delete("x");
    tracker_on_read(tracker, id_of("x"), ticket);
    dispatch("a read of x returns after its deletion was dropped");
}

static void own_updates(void)
{
    start("");
    update(TOLD_CREATED, "a", 0, SIZE, true);
    update(TOLD_CREATED, "b", 0, SIZE, true);
    dispatch("own creations");
    reconnect();
    list("a", position - 1);
    dispatch("another program has deleted b during a reconnect");
}

static void a_partial_write_during_a_comparison(void)
{
    start("a");
    tracker_on_gap(tracker, ++position);
    tracker_next_request(tracker);
    update(TOLD_WRITTEN, "a", 4, 2, false);
    list("a", position);
    dispatch("a gap, and a partial write before the section is listed");
}

/* The page was made between the deletion, which the gap hides, and the creation. */
static void a_creation_without_data_during_a_comparison(void)
{
    start("ab");
    tracker_on_gap(tracker, ++position);
    tracker_next_request(tracker);
    update(TOLD_CREATED, "a", 0, 0, false);
    update(TOLD_CREATED, "c", 0, 0, false);
    list("b", 1);
    dispatch("a missed deletion of a, and creations of a and c without data");

    start("");
    tracker_on_gap(tracker, ++position);
    tracker_on_failed_read(tracker, id_of("a"));
    tracker_next_request(tracker);
    update(TOLD_CREATED, "a", 0, 0, false);
    list("", 1);
    tracker_on_readable(tracker);
    dispatch("a failed read of a, and its creation without data");
}

static void empty_sections_that_come_and_go(void)
{
    start("a");
    for (int i = 0; i < 1000; i++) {
        char id[8];
        (void)snprintf(id, sizeof id, "%d", i);
        update(TOLD_CREATED, id, 0, 0, false);
        delete(id);
    }
    dispatch("a thousand empty sections that came and went unseen");
}

static void failures(void)
{
    start("ab");
    update(TOLD_WRITTEN, "a", 4, 2, false);
    update(TOLD_WRITTEN, "b", 4, 2, false);
    free(tracker_take(tracker));
    tracker_on_failed_read(tracker, id_of("a"));
    dispatch("after a failed read");
    tracker_on_readable(tracker);
    dispatch("when reads work again");

    start("a");
    tracker_on_failed_iteration(tracker);
    list("a", 1);
    tracker_on_readable(tracker);
    dispatch("after a failed iteration");
}

int main(void)
{
    keeping_up_and_merging();
    sections_that_come_and_go(false);
    sections_that_come_and_go(true);
    a_read_that_a_deletion_overtakes();
    own_updates();
    a_partial_write_during_a_comparison();
    a_creation_without_data_during_a_comparison();
    empty_sections_that_come_and_go();
    failures();
    tracker_destroy(tracker);
    return 0;
}
