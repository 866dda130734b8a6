/* An idle process: a line "stop SECONDS" each time that the machine did not let it run for more than a second. Ends with its standard input. */
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { SLEEP_MS = 20 };

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

int main(void) {
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (int64_t last = now();; last = now()) {
        if (poll(&input, 1, SLEEP_MS) != 0)
            return 0;
        int64_t took = now() - last;
        if (took > INT64_C(1000000000))
            printf("stop %.3f\n", (double)took / 1e9);
    }
}
