/*
 * A client of the C library that does one call a line and tells when: what is called is decided elsewhere, by who checks the answers.
 *
 * usage: caller CHECKPOINT-NAME     ends with its standard input
 *
 *     create SECTION DATA EXPIRATION | delete SECTION | overwrite SECTION DATA | write [SECTION OFFSET DATA]... | read [SECTION OFFSET SIZE]...
 *     open NAME | open-or-create NAME | unlink NAME     other checkpoints, which are closed again
 *     large ...     DATA is the first of the numbers that its section has, each one more than that before it
 *
 * Each is answered by "CODE CALLED RETURNED [DATA]...": times are nanoseconds of CLOCK_MONOTONIC, data is hexadecimal, "-" is none. A handle that is dead
 * for good is opened again before the next call.
 */
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <saCkpt.h>

enum { LINE_MAX_BYTES = 8192, WORDS_MAX = 64, ELEMENTS_MAX = 16, NUMBER = 8, DATA_MAX = 640 * 1024 };

static SaNameT name;
static SaCkptHandleT client;
static SaCkptCheckpointHandleT checkpoint;
static bool is_open;
static bool is_large;

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

/* The host may be away for long: who waits for the answer ends this program when it is tired of it. */
static void open_checkpoint(void) {
    while (!is_open) {
        SaVersionT version = {'B', 2, 2};
        if (saCkptInitialize(&client, NULL, &version) == SA_AIS_OK) {
            is_open = saCkptCheckpointOpen(client, &name, NULL, SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE, 5 * SA_TIME_ONE_SECOND, &checkpoint) == SA_AIS_OK;
            if (!is_open)
                saCkptFinalize(client);
        }
        if (!is_open)
            nanosleep(&(struct timespec){.tv_nsec = 50000000}, NULL);
    }
}

static size_t count_on(unsigned char *data) {
    uint64_t number;
    memcpy(&number, data, NUMBER);
    for (size_t at = NUMBER; at < DATA_MAX; at += NUMBER) {
        number++;
        memcpy(data + at, &number, NUMBER);
    }
    return DATA_MAX;
}

static bool is_whole(const unsigned char *data, size_t bytes) {
    static unsigned char expected[DATA_MAX];
    memcpy(expected, data, NUMBER);
    return bytes == DATA_MAX && memcmp(data, expected, count_on(expected)) == 0;
}

static size_t data_of(const char *text, unsigned char *data) {
    size_t bytes = 0;
    unsigned value;
    for (; bytes < DATA_MAX && sscanf(text, "%2x", &value) == 1; text += 2)
        data[bytes++] = (unsigned char)value;
    return is_large && bytes == NUMBER ? count_on(data) : bytes;
}

static void print_data(const unsigned char *data, size_t bytes) {
    if (is_large && is_whole(data, bytes))
        bytes = NUMBER;
    printf(bytes == 0 ? " -" : " ");
    for (size_t i = 0; i < bytes; i++)
        printf("%02x", data[i]);
}

static SaNameT name_of(const char *text) {
    SaNameT made = {.length = (SaUint16T)strlen(text)};
    memcpy(made.value, text, made.length);
    return made;
}

static SaCkptSectionIdT id_of(char *text) {
    return (SaCkptSectionIdT){.idLen = (SaUint16T)strlen(text), .id = (SaUint8T *)text};
}

static void answer(SaAisErrorT code, int64_t called) {
    printf("%d %" PRId64 " %" PRId64, code, called, now());
    is_open = code != SA_AIS_ERR_BAD_HANDLE && code != SA_AIS_ERR_UNAVAILABLE;
}

static void change_section(char **words, unsigned count) {
    static unsigned char data[DATA_MAX];
    SaCkptSectionIdT id = id_of(words[1]);
    size_t bytes = count > 2 ? data_of(words[2], data) : 0;
    SaCkptSectionCreationAttributesT attributes = {.sectionId = &id, .expirationTime = count > 3 ? strtoll(words[3], NULL, 10) : SA_TIME_END};
    int64_t called = now();
    if (strcmp(words[0], "create") == 0)
        answer(saCkptSectionCreate(checkpoint, &attributes, data, bytes), called);
    else if (strcmp(words[0], "delete") == 0)
        answer(saCkptSectionDelete(checkpoint, &id), called);
    else
        answer(saCkptSectionOverwrite(checkpoint, &id, data, bytes), called);
}

static void use_name(char **words) {
    SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ALL_REPLICAS, .retentionDuration = 60 * SA_TIME_ONE_SECOND, .maxSections = 1, .maxSectionSize = 8, .maxSectionIdSize = 8};
    bool creates = strcmp(words[0], "open-or-create") == 0;
    SaNameT other = name_of(words[1]);
    SaCkptCheckpointHandleT opened;
    int64_t called = now();
    if (strcmp(words[0], "unlink") == 0) {
        answer(saCkptCheckpointUnlink(client, &other), called);
        return;
    }
    SaAisErrorT code = saCkptCheckpointOpen(client, &other, creates ? &attributes : NULL, SA_CKPT_CHECKPOINT_READ | (creates ? SA_CKPT_CHECKPOINT_CREATE : 0),
        5 * SA_TIME_ONE_SECOND, &opened);
    answer(code, called);
    if (code == SA_AIS_OK)
        saCkptCheckpointClose(opened);
}

static void use_vector(char **words, unsigned count) {
    static unsigned char data[ELEMENTS_MAX][DATA_MAX];
    SaCkptIOVectorElementT elements[ELEMENTS_MAX] = {0};
    bool is_read = strcmp(words[0], "read") == 0;
    unsigned n = 0;
    for (unsigned i = 1; i + 2 < count && n < ELEMENTS_MAX; i += 3, n++) {
        elements[n].sectionId = id_of(words[i]);
        elements[n].dataOffset = strtoull(words[i + 1], NULL, 10);
        elements[n].dataBuffer = data[n];
        elements[n].dataSize = is_read ? strtoull(words[i + 2], NULL, 10) : data_of(words[i + 2], data[n]);
    }
    int64_t called = now();
    SaAisErrorT code = is_read ? saCkptCheckpointRead(checkpoint, elements, n, NULL) : saCkptCheckpointWrite(checkpoint, elements, n, NULL);
    answer(code, called);
    for (unsigned i = 0; is_read && code == SA_AIS_OK && i < n; i++)
        print_data(data[i], elements[i].readSize);
}

static void call(char **words, unsigned count) {
    if (strcmp(words[0], "write") == 0 || strcmp(words[0], "read") == 0)
        use_vector(words, count);
    else if (strncmp(words[0], "open", 4) == 0 || strcmp(words[0], "unlink") == 0)
        use_name(words);
    else
        change_section(words, count);
}

int main(int argc, char **argv) {
    static char line[LINE_MAX_BYTES];
    if (argc != 2 || strlen(argv[1]) >= sizeof name.value)
        return 2;
    name = name_of(argv[1]);
    while (fgets(line, sizeof line, stdin) != NULL) {
        char *words[WORDS_MAX];
        unsigned count = 0;
        for (char *word = strtok(line, " \n"); word != NULL && count < WORDS_MAX; word = strtok(NULL, " \n"))
            words[count++] = word;
        if (count < 2)
            return 2;
        is_large = strcmp(words[0], "large") == 0;
        open_checkpoint();
        call(words + is_large, count - is_large);
        printf("\n");
        fflush(stdout);
        if (!is_open)
            saCkptFinalize(client);
    }
    return 0;
}
