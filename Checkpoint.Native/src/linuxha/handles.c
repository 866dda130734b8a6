#include "linuxha/handles.h"

#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

/* Sorted by number. */
struct table {
    struct ha_entry *entries;
    size_t count;
    size_t room;
};

static pthread_mutex_t tables_lock = PTHREAD_MUTEX_INITIALIZER;
static struct table tables[HA_KINDS];
/* All kinds share one sequence, so that a handle of one kind is never valid as another. */
static int last_number;

static void lock(void)
{
    pthread_mutex_lock(&tables_lock);
}

static void unlock(void)
{
    pthread_mutex_unlock(&tables_lock);
}

__attribute__((constructor)) static void survive_fork(void)
{
    pthread_atfork(lock, unlock, unlock);
}

static int compare(const void *number, const void *entry)
{
    return *(const int *)number - ((const struct ha_entry *)entry)->number;
}

static struct ha_entry *lookup(const struct table *table, const int *number)
{
    return number == NULL || *number <= 0 || table->count == 0 ? NULL : bsearch(number, table->entries, table->count, sizeof *table->entries, compare);
}

static bool is_taken(int number)
{
    for (const struct table *table = tables; table < tables + HA_KINDS; table++)
        if (lookup(table, &number) != NULL)
            return true;
    return false;
}

static bool make_room(struct table *table)
{
    if (table->count < table->room)
        return true;
    struct ha_entry *larger = reallocarray(table->entries, 2 * table->room + 1, sizeof *larger);
    if (larger == NULL)
        return false;
    table->entries = larger;
    table->room = 2 * table->room + 1;
    return true;
}

bool ha_add(enum ha_kind kind, struct ha_entry *entry)
{
    struct table *table = &tables[kind];
    lock();
    bool has_room = make_room(table);
    if (has_room) {
        do
            last_number = last_number % INT_MAX + 1;
        while (is_taken(last_number));
        entry->number = last_number;
        size_t place = table->count++;
        for (; place > 0 && table->entries[place - 1].number > entry->number; place--)
            table->entries[place] = table->entries[place - 1];
        table->entries[place] = *entry;
    }
    unlock();
    return has_room;
}

bool ha_find(enum ha_kind kind, const int *number, struct ha_entry *entry)
{
    lock();
    const struct ha_entry *found = lookup(&tables[kind], number);
    if (found != NULL)
        *entry = *found;
    unlock();
    return found != NULL;
}

void ha_free_sections(struct ha_section *sections)
{
    while (sections != NULL) {
        struct ha_section *next = sections->next;
        free(sections->descriptor.id.bytes);
        free(sections);
        sections = next;
    }
}

static bool is_orphan(const struct ha_entry *entry)
{
    return tables[HA_LIBRARY].count == 0 || (entry->library != 0 && lookup(&tables[HA_LIBRARY], &entry->library) == NULL)
        || (entry->checkpoint != 0 && lookup(&tables[HA_CHECKPOINT], &entry->checkpoint) == NULL);
}

static void remove_orphans(struct table *table)
{
    size_t kept = 0;
    for (size_t i = 0; i < table->count; i++)
        if (is_orphan(&table->entries[i]))
            ha_free_sections(table->entries[i].sections);
        else
            memmove(&table->entries[kept++], &table->entries[i], sizeof *table->entries);
    table->count = kept;
}

bool ha_remove(enum ha_kind kind, const int *number, struct ha_entry *entry)
{
    struct table *table = &tables[kind];
    lock();
    struct ha_entry *found = lookup(table, number);
    if (found != NULL) {
        ha_free_sections(found->sections);
        found->sections = NULL;
        *entry = *found;
        table->count--;
        memmove(found, found + 1, (size_t)(table->entries + table->count - found) * sizeof *found);
        for (struct table *later = table + 1; later < tables + HA_KINDS; later++)
            remove_orphans(later);
    }
    unlock();
    return found != NULL;
}

bool ha_renew(const struct ha_entry *library)
{
    lock();
    struct ha_entry *found = lookup(&tables[HA_LIBRARY], &library->number);
    bool is_inherited = found != NULL && found->fork_generation != library->fork_generation;
    if (is_inherited)
        *found = *library;
    unlock();
    return is_inherited;
}

bool ha_is_initialized(void)
{
    lock();
    bool is_so = tables[HA_LIBRARY].count > 0;
    unlock();
    return is_so;
}

struct ha_section *ha_take_section(int iterator)
{
    lock();
    struct ha_entry *found = lookup(&tables[HA_ITERATOR], &iterator);
    struct ha_section *first = found != NULL ? found->sections : NULL;
    if (first != NULL)
        found->sections = first->next;
    unlock();
    return first;
}
