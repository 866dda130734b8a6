/*
 * Checks the invariants that stand beside the fields of struct change_queue. A tracker that is built with VERIFY_INVARIANTS calls it after
 * each step that changes its queue.
 */
#undef NDEBUG
#include <assert.h>

#define VERIFY_INVARIANTS 1
#include "tracking/change_queue.h"

static void verify_sections(const struct change_queue *queue)
{
    size_t count = 0;
    size_t existing = 0;
    size_t due = 0;
    const struct section_set *set = &queue->sections;
    for (const struct known_section *section = section_set_next(set, NULL); section != NULL; section = section_set_next(set, section)) {
        assert(section->exists || section->size == 0);
        assert(section->exists || section->is_due || section->is_in_doubt);
        count++;
        existing += section->exists;
        due += section->is_due;
    }
    assert(count == set->count);
    assert(existing == queue->existing);
    assert(existing <= queue->existing_peak);
    assert(due == queue->due_count);
}

static void verify_exact(const struct change_queue *queue)
{
    size_t count = 0;
    size_t bytes = 0;
    const struct notification *last = NULL;
    for (const struct notification *notification = queue->first_exact; notification != NULL; notification = notification->next) {
        assert(notification->count > 0 && !notification->is_merged);
        count++;
        assert(count <= queue->limits.exact);
        bytes += notification->bytes;
        last = notification;
    }
    assert(last == queue->last_exact);
    assert(count == queue->exact_count);
    assert(bytes == queue->exact_bytes);
}

static void verify_due(const struct change_queue *queue)
{
    size_t count = 0;
    const struct known_section *last = NULL;
    for (const struct known_section *section = queue->first_due; section != NULL; section = section->next_due) {
        assert(section->previous_due == last);
        assert(section->is_due);
        assert(section_set_find(&queue->sections, (struct section_id){section->id, section->id_length}) == section);
        count++;
        last = section;
    }
    assert(last == queue->last_due);
    assert(count == queue->due_count);
}

void change_queue_verify(const struct change_queue *queue)
{
    verify_sections(queue);
    verify_exact(queue);
    verify_due(queue);
}
