#include "session/tracking_requests.h"

bool tracking_report_build(struct request *request, const struct checkpoint *checkpoint, enum missed_cause cause)
{
    if (!request_init(request, COMMAND_REPORT_MISSED, 1))
        return false;
    request_put_section(request, checkpoint->name, checkpoint->name_length);
    wire_put_u8(&request->fixed, (uint8_t)cause);
    request_finish(request);
    return true;
}

static enum command command_of(enum tracker_request kind)
{
    switch (kind) {
    case REQUEST_SUBSCRIBE:
        return COMMAND_TRACK_AND_COMPARE;
    case REQUEST_PAGE:
        return COMMAND_SCAN_LOCAL;
    default:
        return COMMAND_READ;
    }
}

/* One byte of the default section, which need not exist. */
static void put_probe(struct request *request)
{
    wire_put_u32(&request->fixed, 1);
    request_put_section(request, "", 0);
    wire_put_u64(&request->fixed, 0);
    wire_put_i64(&request->fixed, 1);
}

bool tracking_request_build(struct request *request, const struct checkpoint *checkpoint, enum tracker_request kind)
{
    if (kind == REQUEST_REPORT)
        return tracking_report_build(request, checkpoint, MISSED_OVERFLOW);
    if (!request_init_for_handle(request, command_of(kind), 1))
        return false;
    if (kind == REQUEST_PAGE)
        wire_put_u32(&request->fixed, tracker_cursor(checkpoint->tracker));
    if (kind == REQUEST_PROBE)
        put_probe(request);
    request_finish(request);
    return true;
}

static enum tracking_outcome take_subscription(struct change_tracker *tracker, struct answer *answer)
{
    int64_t position;
    if (answer->status != SA_AIS_OK) {
        tracker_on_unsubscribed(tracker);
        return TRACKING_REFUSED;
    }
    if (!result_tracked(answer, &position))
        return TRACKING_MALFORMED;
    tracker_on_subscribed(tracker, position);
    return TRACKING_DONE;
}

static enum tracking_outcome take_page(struct change_tracker *tracker, struct answer *answer)
{
    struct page page;
    if (answer->status != SA_AIS_OK)
        return TRACKING_REFUSED;
    if (!result_page(answer, &page))
        return TRACKING_MALFORMED;
    tracker_on_page(tracker, page);
    return TRACKING_DONE;
}

enum tracking_outcome tracking_answer_take(struct checkpoint *checkpoint, enum tracker_request kind, struct answer *answer)
{
    switch (kind) {
    case REQUEST_SUBSCRIBE:
        return take_subscription(checkpoint->tracker, answer);
    case REQUEST_PAGE:
        return take_page(checkpoint->tracker, answer);
    case REQUEST_PROBE:
        /* A refusal that names the element comes from a look at the content. */
        if (answer->status != SA_AIS_OK && answer->erroneous_index < 0)
            return TRACKING_REFUSED;
        tracker_on_readable(checkpoint->tracker);
        return TRACKING_DONE;
    default:
        tracker_on_reported(checkpoint->tracker);
        return TRACKING_DONE;
    }
}
