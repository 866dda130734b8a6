#include "session/reason.h"

#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "wire/message.h"

/* Calls are repeated many times a second, and reasons have numbers in them. */
#define SAME_AFTER (60 * NS_PER_S)
#define OTHER_AFTER NS_PER_S

/* The other codes say all by themselves, or are about what the program asked for. */
static bool is_about_host(uint16_t status)
{
    return status == SA_AIS_ERR_TRY_AGAIN || status == SA_AIS_ERR_UNAVAILABLE || status == SA_AIS_ERR_TIMEOUT
        || status == SA_AIS_ERR_NO_RESOURCES || status == SA_AIS_ERR_NO_MEMORY || status == SA_AIS_ERR_ACCESS;
}

/* As one line that does nothing to a terminal. Without a text the old one stays. */
static void read_text(struct wire_reader *reader, char text[REASON_BYTES])
{
    uint32_t length;
    const uint8_t *bytes = wire_bytes(reader, &length);
    if (bytes == NULL || length == 0)
        return;
    if (length >= REASON_BYTES)
        length = REASON_BYTES - 1;
    for (uint32_t i = 0; i < length; i++)
        text[i] = (char)(bytes[i] >= ' ' && bytes[i] <= '~' ? bytes[i] : '?');
    text[length] = '\0';
}

static bool is_due(const struct reason *last, const struct reason *next)
{
    bool is_same = last->status == next->status && strcmp(last->text, next->text) == 0;
    return last->noted_at == 0 || next->noted_at - last->noted_at >= (is_same ? SAME_AFTER : OTHER_AFTER);
}

static void keep(struct client *client, struct reason next, bool may_be_last)
{
    if (!client->was_welcomed) { /* Initialize tells it, if it fails. */
        client->reason = next;
        return;
    }
    next.noted_at = deadline_now();
    next.is_to_tell = true;
    if (may_be_last || is_due(&client->reason, &next))
        client->reason = next;
}

void reason_note(struct client *client, uint8_t type, struct wire_reader reader)
{
    bool is_farewell = type == MESSAGE_FAREWELL;
    if (!is_farewell && type != MESSAGE_ANSWER)
        return;
    if (!is_farewell)
        wire_u64(&reader);
    uint16_t status = wire_u16(&reader);
    if (!is_farewell && !is_about_host(status))
        return;
    struct reason next = {.text = "no reason is given", .status = status};
    if (is_farewell || wire_bool(&reader))
        read_text(&reader, next.text);
    bool has_left = is_farewell && status == SA_AIS_ERR_UNAVAILABLE && client->link == LINK_UP;
    keep(client, next, has_left);
}

void reason_note_old_host(struct client *client, struct wire_reader name)
{
    char host[REASON_BYTES] = "the host";
    struct reason next = {.status = SA_AIS_ERR_VERSION};
    read_text(&name, host);
    (void)snprintf(next.text, sizeof next.text, "%.128s runs a release before 0.9: upgrade the hosts first", host);
    keep(client, next, false);
}

void reason_tell(struct client *client)
{
    struct reason *reason = &client->reason;
    if (!reason->is_to_tell)
        return;
    reason->is_to_tell = false;
    fprintf(stderr, "libSaCkpt: %s: %s (the host answers %d)\n", client->socket_path, reason->text, (int)client_error(client, reason->status));
}
