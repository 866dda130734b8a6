#include "linuxha.h"

#include <unistd.h>

struct ha_calls HA;
struct ha_callback ha_last;
const SaVersionT ha_version = {'A', 1, 1};

#define BIND(name) lacking = kit_vendor_bind("saCkpt" #name, &HA.name) ? lacking : "the library has no saCkpt" #name

const char *ha_bind(void) {
    const char *lacking = NULL;
    HA_CALLS(BIND);
    return lacking;
}

bool ha_unlink_all(const SaNameT *names, unsigned count) {
    int library = 0;
    bool is_done = KIT_CALL(HA.Initialize(&library, NULL, &ha_version)) == SA_AIS_OK;
    for (unsigned i = 0; is_done && i < count; i++) {
        struct ha_name name = {.length = HA_NAME_MAX};
        memcpy(name.value, names[i].value, HA_NAME_MAX);
        is_done = KIT_CALL(HA.CheckpointUnlink(&library, &name)) == SA_AIS_OK;
    }
    return is_done;
}

static void on_opened(int invocation, const int *checkpoint, int error) {
    ha_last = (struct ha_callback){ha_last.count + 1, invocation, *checkpoint, error};
}

static void on_synchronized(int invocation, int error) {
    on_opened(invocation, &(int){0}, error);
}

int ha_initialize(void) {
    int library = 0;
    KIT_SETUP("AIN-01", KIT_OK(HA.Initialize(&library, &(struct ha_callbacks){on_opened, on_synchronized}, &ha_version)));
    return library;
}

struct ha_name *ha_name(void) {
    char text[64];
    struct ha_name *name = kit_guarded(sizeof *name);
    (void)snprintf(text, sizeof text, "kit-%08x-%019lld", (unsigned)getpid(), (long long)kit_now());
    name->length = HA_NAME_MAX;
    memcpy(name->value, kit_name_bytes(text, HA_NAME_MAX)->value, HA_NAME_MAX);
    return name;
}

const int *ha_open(const struct ha_f *f, unsigned long flags) {
    int *h = kit_guarded(sizeof *h);
    KIT_OK(HA.CheckpointOpen(&f->library, f->name, &f->attributes, flags, SA_TIME_END, h));
    return h;
}

SaAisErrorT ha_try_open(const struct ha_f *f, unsigned long flags) {
    return HA.CheckpointOpen(&f->library, f->name, &f->attributes, flags, SA_TIME_END, &(int){0});
}

struct ha_f ha_fixture(void) {
    struct ha_f f = {.library = ha_initialize(), .attributes = {KIT_SYNC, 1000, SA_TIME_ONE_MINUTE, 10, 100, 10}};
    f.name = ha_name();
    KIT_SETUP("AOP-01", f.h = *ha_open(&f, HA_ALL_MODES));
    return f;
}

const int *ha_bad_library(int kind) {
    int library = kind == 2 ? ha_initialize() : -1;
    if (kind == 2)
        KIT_OK(HA.Finalize(&library));
    return kind == 0 ? NULL : KIT_GUARDED(library);
}

const int *ha_bad_checkpoint(int kind) {
    if (kind < 2)
        return ha_bad_library(kind);
    struct ha_f f = ha_fixture();
    KIT_OK(kind == 2 ? HA.Finalize(&f.library) : HA.CheckpointClose(&f.h));
    return KIT_GUARDED(f.h);
}

struct ha_id *ha_id(const char *text) {
    struct ha_id id = {*text != '\0' ? kit_guarded_copy(text, strlen(text)) : NULL, strlen(text)};
    return KIT_GUARDED(id);
}

struct ha_element *ha_element(const char *id, int size, int offset) {
    struct ha_element element = {*ha_id(id), kit_guarded_copy(HA_DATA, 128), size, offset, -1};
    return KIT_GUARDED(element);
}

SaAisErrorT ha_create(const int *h, const char *id, SaTimeT expiration) {
    return HA.SectionCreate(h, &(struct ha_creation){ha_id(id), expiration}, HA_DATA, 14);
}

void ha_expect(const int *h, const char *id, const void *data, size_t size) {
    struct ha_element element = {*ha_id(id), kit_guarded(100), 100, 0, 0};
    KIT_OK(HA.CheckpointRead(h, &element, 1, NULL));
    KIT_EXPECT_BYTES(element.data, (size_t)element.read_size, data, size);
}

struct ha_status ha_status(const int *h) {
    struct ha_status *status = kit_guarded(sizeof *status);
    KIT_OK(HA.CheckpointStatusGet(h, status));
    return *status;
}

void ha_dispatch(const int *library, int invocation) {
    int *fd = kit_guarded(sizeof *fd);
    ha_last.count = 0;
    KIT_OK(HA.SelectionObjectGet(library, fd));
    KIT_TRUE(kit_poll_fd((SaSelectionObjectT)*fd, 10000 * kit_patience()), "a readable selection object");
    KIT_OK(HA.Dispatch(library, SA_DISPATCH_ALL));
    KIT_EXPECT_EQ_I64(ha_last.count, 1);
    KIT_EXPECT_EQ_I64(ha_last.invocation, invocation);
}
