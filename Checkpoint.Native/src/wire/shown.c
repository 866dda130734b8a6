#include "wire/shown.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/ais.h"
#include "base/deadline.h"

/* ThreadSanitizer knows no fences. What they are for here is written by another process, which it does not see either. */
#if defined(__GNUC__) && !defined(__clang__)
#pragma GCC diagnostic ignored "-Wtsan"
#endif

#define MAGIC 0x3157485354504B43 /* "CKPTSHW1" */

enum {
    SLOTS_AT = 8,
    EPOCH_AT = 16,
    ALIVE_AT = 40,
    BOOT_UNTIL_AT = 48,
    BOOT_GIVEN_AT = 56,
    MUTEX_AT = 64,
    STAMPS_AT = 4096,
    STAMPS = 1024,
    FIRST_SLOT_AT = 8192,
    SLOT_BYTES = 5 * 4096,
    WAYS = 4,
};

/* Of a slot. */
enum {
    SIZE_AT = 4,
    SLOT_EPOCH_AT = 8,
    SLOT_STAMP_AT = 16,
    ID_LENGTH_AT = 20,
    SHOWN_INCARNATION_AT = 24,
    RANGE_MAX_AT = 40,
    EXPIRATION_AT = 48,
    LAST_UPDATE_AT = 56,
    ID_AT = 64,
    DATA_AT = 128,
    DATA_MAX = SLOT_BYTES - DATA_AT,
};

static uint32_t load_u32(const uint8_t *at)
{
    return __atomic_load_n((const uint32_t *)(const void *)at, __ATOMIC_ACQUIRE);
}

static uint64_t load_u64(const uint8_t *at)
{
    return __atomic_load_n((const uint64_t *)(const void *)at, __ATOMIC_ACQUIRE);
}

/*
 * The memory is the host's: not for a forked child, nor for a core dump, and a program that locks its own (mlockall) locks none of it. So that no page is
 * brought in before, it may not be read until then.
 */
static const uint8_t *map(int file, size_t bytes)
{
    void *at = mmap(NULL, bytes, PROT_NONE, MAP_SHARED, file, 0);
    if (at == MAP_FAILED)
        return NULL;
    munlock(at, bytes);
    madvise(at, bytes, MADV_DONTFORK);
    madvise(at, bytes, MADV_DONTDUMP);
    if (mprotect(at, bytes, PROT_READ) == 0)
        return at;
    munmap(at, bytes);
    return NULL;
}

static bool is_known(const struct shown *shown)
{
    uint64_t slots = load_u32(shown->at + SLOTS_AT);
    return load_u64(shown->at) == MAGIC && slots >= WAYS && FIRST_SLOT_AT + slots * SLOT_BYTES <= shown->bytes;
}

/*
 * False when this process's clock is behind the host's: it is that of another time namespace. The clock is read last, since the host sets
 * its time anew for every program that connects.
 */
static bool has_same_clock(const struct shown *shown)
{
    int64_t given = (int64_t)load_u64(shown->at + BOOT_GIVEN_AT);
    return given <= deadline_now();
}

/* Takes the descriptor. */
static void take(struct shown *shown, int file)
{
    struct stat status;
    if (fstat(file, &status) == 0 && status.st_size >= FIRST_SLOT_AT) {
        shown->bytes = (size_t)status.st_size;
        shown->at = map(file, shown->bytes);
    }
    close(file);
    if (shown->at != NULL && !(is_known(shown) && has_same_clock(shown)))
        shown_close(shown);
}

ssize_t shown_receive(struct shown *shown, int socket, void *space, size_t size)
{
    struct iovec vector = {.iov_base = space, .iov_len = size};
    union {
        struct cmsghdr header;
        uint8_t bytes[CMSG_SPACE(sizeof(int))];
    } control;
    struct msghdr message = {.msg_iov = &vector, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    ssize_t received = recvmsg(socket, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
    if (received <= 0)
        return received;
    shown->is_expected = false;
    struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    if (header != NULL && header->cmsg_level == SOL_SOCKET && header->cmsg_type == SCM_RIGHTS && header->cmsg_len == CMSG_LEN(sizeof(int))) {
        int file;
        memcpy(&file, CMSG_DATA(header), sizeof file);
        take(shown, file);
    }
    return received;
}

void shown_close(struct shown *shown)
{
    if (shown->at != NULL)
        munmap((void *)shown->at, shown->bytes);
    free(shown->copy);
    *shown = (struct shown){0};
}

/* FNV-1a */
static uint64_t hash_on(uint64_t hash, const uint8_t *bytes, size_t length)
{
    for (size_t i = 0; i < length; i++)
        hash = (hash ^ bytes[i]) * 1099511628211U;
    return hash;
}

/* A slot that has the section, and what has to be the same when its content has been taken. */
struct place {
    const uint8_t *slot;
    const uint8_t *current_stamp;
    uint64_t epoch;
    uint32_t sequence;
    uint32_t stamp;
};

static bool has_key(const uint8_t *slot, const struct shown_key *key)
{
    return load_u32(slot + ID_LENGTH_AT) == key->id_length
        && memcmp(slot + SHOWN_INCARNATION_AT, key->incarnation, INCARNATION_BYTES) == 0
        && (key->id_length == 0 || memcmp(slot + ID_AT, key->id, key->id_length) == 0);
}

static bool find(const struct shown *shown, const struct shown_key *key, struct place *place)
{
    if (shown->at == NULL || key->id_length > DATA_AT - ID_AT)
        return false;
    uint64_t incarnation = hash_on(14695981039346656037U, key->incarnation, INCARNATION_BYTES);
    uint64_t set = hash_on(incarnation, key->id, key->id_length) % (load_u32(shown->at + SLOTS_AT) / WAYS);
    const uint8_t *slot = shown->at + FIRST_SLOT_AT + set * WAYS * SLOT_BYTES;
    for (unsigned way = 0; way < WAYS; way++, slot += SLOT_BYTES) {
        place->sequence = load_u32(slot);
        if ((place->sequence & 1) != 0 || !has_key(slot, key))
            continue;
        place->slot = slot;
        place->current_stamp = shown->at + STAMPS_AT + incarnation % STAMPS * sizeof place->stamp;
        place->stamp = load_u32(slot + SLOT_STAMP_AT);
        place->epoch = load_u64(slot + SLOT_EPOCH_AT);
        return true;
    }
    return false;
}

/*
 * To be asked when the content has been taken: was it the host's answer? First its right to answer, and then what never comes back once it has
 * changed: so all of it held when the right was looked at.
 */
static bool holds(const struct shown *shown, const struct place *place)
{
    atomic_thread_fence(memory_order_acquire);
    if (deadline_now() >= (int64_t)load_u64(shown->at + BOOT_UNTIL_AT))
        return false;
    atomic_thread_fence(memory_order_seq_cst);
    return load_u32(place->slot) == place->sequence && load_u32(place->current_stamp) == place->stamp
        && load_u64(shown->at + EPOCH_AT) == place->epoch && load_u64(shown->at + MUTEX_AT) == load_u64(shown->at + ALIVE_AT);
}

/* No profile refuses such a range. */
static bool is_plain(const uint8_t *slot, const struct shown_range *range, uint32_t length)
{
    if (length > DATA_MAX || range->offset > length)
        return false;
    uint64_t range_max = load_u64(slot + RANGE_MAX_AT);
    return range->is_whole || (range->size > 0 && range->size <= range_max && range->offset <= range_max - range->size);
}

bool shown_read(struct shown *shown, const struct shown_key *key, const struct shown_range *range, struct bytes *found)
{
    struct place place;
    if (!find(shown, key, &place))
        return false;
    uint32_t length = load_u32(place.slot + SIZE_AT);
    if (!is_plain(place.slot, range, length) || (shown->copy == NULL && (shown->copy = malloc(DATA_MAX)) == NULL))
        return false;
    uint64_t rest = length - range->offset;
    found->at = shown->copy;
    found->length = (uint32_t)(range->is_whole || range->size > rest ? rest : range->size);
    memcpy(shown->copy, place.slot + DATA_AT + range->offset, found->length);
    return holds(shown, &place);
}

bool shown_describe(const struct shown *shown, const struct shown_key *key, struct descriptor_read *found)
{
    struct place place;
    if (!find(shown, key, &place))
        return false;
    *found = (struct descriptor_read){
        .id = key->id,
        .id_length = key->id_length,
        .expiration = (int64_t)load_u64(place.slot + EXPIRATION_AT),
        .size = load_u32(place.slot + SIZE_AT),
        .state = SA_CKPT_SECTION_VALID,
        .last_update = (int64_t)load_u64(place.slot + LAST_UPDATE_AT),
    };
    return holds(shown, &place);
}
