/* Callbacks that do not return: a C++ exception and longjmp take the thread out of Dispatch (ais-ckpt 2.10). */
#include <setjmp.h>

#include "kit.h"

static jmp_buf outside;

static void leave(const struct kit_callback *callback) {
    if (callback->invocation % 2 == 1)
        longjmp(outside, 1);
}

/* What the stack held below the caller is gone. */
__attribute__((noinline)) static void use_stack(void) {
    volatile char bytes[32 * 1024];
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (char)0xA5;
}

static void *leave_and_end(void *given) {
    const struct kit_f *f = given;
    KIT_OK(K.CheckpointOpenAsync(f->handle, 1, f->name, NULL, KIT_READ));
    KIT_TRUE(kit_poll_fd(kit_fd(f->handle), 10000), "a callback pending");
    if (setjmp(outside) == 0) {
        (void)K.Dispatch(f->handle, SA_DISPATCH_ALL);
        kit_fail("the callback left", "Dispatch returned");
    }
    use_stack();
    KIT_OK(K.CheckpointOpenAsync(f->handle, 2, f->name, NULL, KIT_READ));
    kit_dispatch_until(f->handle, 2);
    use_stack();
    pthread_exit(NULL);
}

KIT_CASE(ABI_19, "ABI-19", KIT_S | KIT_OWN, "a callback may be left by longjmp, as by a C++ exception: Dispatch works again, the thread can end, and Finalize is OK") {
    struct kit_f f = KIT_F();
    kit_on_callback = leave;
    kit_thread_join(kit_thread_start(leave_and_end, &f), 15000);
    KIT_OK(K.Finalize(f.handle));
}
