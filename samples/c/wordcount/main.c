/*
 * Counts the words of a file, from where its checkpoint says that the one before was killed. Written as any program of the service is: saCkpt.h, loops around
 * TRY_AGAIN. It talks to the host of its own node. On each node it is started by
 *
 *   checkpoint run --active wordcount -- wordcount --name NAME --file FILE
 *
 * which runs it on one node at a time, and on the next one when that dies. Who was only held up may still write for a moment; the fence refuses that:
 *
 *   fence raised --> others fenced, counts loaded --> counting --file's end--> finished
 *        ^                                               |
 *        `-----------------fenced by a later one----------'
 */
#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "pieces.h"
#include "store.h"

enum { LOSSES_MAX = 10, LOST_PATIENCE_S = 2, HOLD_INTERVAL_NS = 10000000 };

struct options {
    const char *name;
    const char *file;
    bool is_line;
    /* Has a number of pieces, at which the leader sends the next piece and waits until the number changes: who kills it there kills it in a write. */
    const char *hold_file;
};

enum end { FINISHED, FENCED, LOST };

__attribute__((format(printf, 1, 2))) static void say(const char *format, ...)
{
    va_list values;
    va_start(values, format);
    vprintf(format, values);
    va_end(values);
    putchar('\n');
    fflush(stdout);
}

/* INT64_MAX when there is none. */
static int64_t hold_point(const struct options *options)
{
    char text[32] = "";
    int file = options->hold_file == NULL ? -1 : open(options->hold_file, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return INT64_MAX;
    ssize_t length = read(file, text, sizeof text - 1);
    close(file);
    return length > 0 ? strtoll(text, NULL, 10) : INT64_MAX;
}

/* One write on its way, in a thread of its own. No update when a leader before has sent it. */
struct sending {
    struct store *store;
    const struct update *update;
};

static void *send_update(void *argument)
{
    struct sending *sending = argument;
    if (sending->update != NULL)
        store_write(sending->store, sending->update); /* Whatever becomes of it. */
    return NULL;
}

/* Returns when this worker was not the one to be killed: TIMEOUT, since the outcome of the write is unknown. */
static SaAisErrorT hold(const struct options *options, int64_t point, struct sending *sending)
{
    pthread_t thread;
    if (pthread_create(&thread, NULL, send_update, sending) != 0) {
        perror("wordcount: cannot hold");
        exit(1);
    }
    say("holds %" PRId64, point);
    while (hold_point(options) == point)
        nanosleep(&(struct timespec){.tv_nsec = HOLD_INTERVAL_NS}, NULL);
    pthread_join(thread, NULL);
    return SA_AIS_ERR_TIMEOUT;
}

/* OK at the file's end; else why it went no further. */
static SaAisErrorT count_from(const struct options *options, int file, struct store *store, struct cursor *cursor)
{
    static struct words words;
    words_begin(&words, &store->slots);
    for (;;) {
        int64_t end = piece_count(file, cursor->offset, options->is_line, &words);
        if (end < 0) {
            perror("wordcount: cannot read the file");
            exit(1);
        }
        if (end == cursor->offset)
            return SA_AIS_OK;
        struct cursor after = {end, cursor->pieces + 1};
        struct update update = store_prepare(store, after);
        int64_t point = hold_point(options);
        SaAisErrorT error = cursor->pieces < point ? store_write(store, &update)
                                                   : hold(options, point, &(struct sending){store, cursor->pieces == point ? &update : NULL});
        update_free(&update);
        if (error != SA_AIS_OK)
            return error;
        *cursor = after;
        say("acked %" PRId64 " %" PRId64, cursor->pieces, cursor->offset);
    }
}

/* Behind a new fence each time. OK at the file's end; NOT_EXIST when another worker has fenced this one. */
static SaAisErrorT count_all(const struct options *options, int file, struct store *store, struct cursor *cursor)
{
    for (;;) {
        SaAisErrorT error = store_raise_fence(store);
        if (error == SA_AIS_OK)
            error = store_fence_others(store);
        if (error == SA_AIS_OK)
            error = store_load(store, cursor);
        if (error != SA_AIS_OK)
            return error;
        say("leads pieces %" PRId64 " offset %" PRId64 " words %zu", cursor->pieces, cursor->offset, store->slots.count);
        error = count_from(options, file, store, cursor);
        if (!ais_passes(error))
            return error;

        /* The last piece is counted or not. Behind a new fence it cannot be counted any more once the cursor has been read. */
        say("does not know whether its last piece was counted (%s)", ais_text(error));
    }
}

static enum end serve(const struct options *options, int file, struct session *session)
{
    struct store store;
    struct cursor cursor;
    SaAisErrorT error = store_open(&store, session);
    if (error == SA_AIS_OK) {
        error = count_all(options, file, &store, &cursor);
        if (error == SA_AIS_OK)
            store_lower_fence(&store);
        store_close(&store);
    }
    if (error == SA_AIS_OK)
        say("finished pieces %" PRId64 " offset %" PRId64, cursor.pieces, cursor.offset);
    else
        say(error == SA_AIS_ERR_NOT_EXIST ? "is fenced: another worker leads" : "lost its session: %s", ais_text(error));
    return error == SA_AIS_OK ? FINISHED : error == SA_AIS_ERR_NOT_EXIST ? FENCED : LOST;
}

static bool parse(int count, char **arguments, struct options *options)
{
    memset(options, 0, sizeof *options);
    const char *piece = "line";
    for (int i = 1; i + 1 < count; i += 2) {
        const char *value = arguments[i + 1];
        if (strcmp(arguments[i], "--name") == 0)
            options->name = value;
        else if (strcmp(arguments[i], "--file") == 0)
            options->file = value;
        else if (strcmp(arguments[i], "--piece") == 0)
            piece = value;
        else if (strcmp(arguments[i], "--hold-file") == 0)
            options->hold_file = value;
        else
            return false;
    }
    options->is_line = strcmp(piece, "line") == 0;
    return count % 2 == 1 && options->name != NULL && options->file != NULL && (options->is_line || strcmp(piece, "64k") == 0);
}

int main(int count, char **arguments)
{
    struct options options;
    if (!parse(count, arguments, &options)) {
        fputs("usage: wordcount --name NAME --file FILE [--piece line|64k] [--hold-file FILE]\n", stderr);
        return 2;
    }
    int file = open(options.file, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        perror(options.file);
        return 1;
    }
    /* A session can be lost with its node's membership; a new one goes on. */
    for (int losses = 0; losses < LOSSES_MAX; losses++) {
        struct session session;
        SaAisErrorT error = session_begin(&session);
        if (error != SA_AIS_OK) {
            fprintf(stderr, "wordcount: no service: %s\n", ais_text(error));
            return 1;
        }
        enum end end = serve(&options, file, &session);
        session_end(&session);
        if (end == FINISHED)
            return 0;
        /* Whoever is not the active one any more is killed by then. */
        if (end == FENCED)
            nanosleep(&(struct timespec){.tv_sec = LOST_PATIENCE_S}, NULL);
    }
    fprintf(stderr, "wordcount: %d sessions were lost\n", LOSSES_MAX);
    return 1;
}
