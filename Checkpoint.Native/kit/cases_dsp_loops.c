/* The selection object in event loops of other kinds than poll's (ais-ckpt 2.10, 3.5). */
#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "kit.h"

KIT_CASE(DSP_30, "DSP-30", KIT_S | KIT_OWN | KIT_TESTS_SETUP, "a program without standard descriptors gets a selection object above them, so what it prints does not come there") {
    close(STDIN_FILENO);
    SaCkptHandleT handle = kit_initialize();
    SaSelectionObjectT fd = kit_fd(handle);
    KIT_TRUE(fd > STDERR_FILENO, "a descriptor above %d (it is %llu)", STDERR_FILENO, (unsigned long long)fd);
}

static struct kit_f loop;

static void request(SaInvocationT invocation) {
    KIT_OK(K.CheckpointOpenAsync(loop.handle, invocation, loop.name, NULL, KIT_READ));
}

/* The first of two that are pending; a third one comes before it returns. */
static void request_a_third(const struct kit_callback *callback) {
    if (callback->invocation != 1)
        return;
    request(3);
    kit_sleep_ms(100);
}

static int next_event(int epoll) {
    struct epoll_event event;
    return epoll_wait(epoll, &event, 1, 10000 * kit_patience());
}

KIT_CASE(DSP_31, "DSP-31", KIT_S | KIT_OWN, "with edge-triggered epoll one Dispatch(ALL) for each event is enough: a callback that came meanwhile is an event") {
    struct epoll_event event = {.events = EPOLLIN | EPOLLET};
    loop = KIT_F();
    kit_on_callback = request_a_third;
    request(1);
    request(2);
    kit_sleep_ms(100);
    int epoll = epoll_create1(EPOLL_CLOEXEC);
    if (epoll_ctl(epoll, EPOLL_CTL_ADD, (int)kit_fd(loop.handle), &event) != 0)
        kit_error("epoll_ctl: %s", strerror(errno));
    while (kit_callback_count() < 3) {
        KIT_TRUE(next_event(epoll) == 1, "an event for each callback that is pending: %zu of 3 have run", kit_callback_count());
        KIT_OK(K.Dispatch(loop.handle, SA_DISPATCH_ALL));
    }
    close(epoll);
}
