#include "library.h"

#include <dlfcn.h>
#include <stddef.h>
#include <string.h>

struct library ckpt;

static bool is_openais;

static bool bind_call(void *library, const char *name, void *slot)
{
    void *found = dlsym(library, name);
    if (found == NULL)
        found = dlvsym(library, name, "OPENAIS_CKPT_B.01.01");
    memcpy(slot, (const void *)&found, sizeof found);
    return found != NULL;
}

const char *library_load(const char *path)
{
    void *library = dlopen(path, RTLD_NOW);
    if (library == NULL)
        return dlerror();
    is_openais = dlsym(library, "saCkptSectionIdFree") == NULL;
#define BIND(name) \
    if (!bind_call(library, "saCkpt" #name, (void *)&ckpt.name)) \
        return "the library has no saCkpt" #name;
    LIBRARY_CALLS(BIND)
#undef BIND
    return NULL;
}

SaAisErrorT library_status(SaCkptCheckpointHandleT handle, SaCkptCheckpointDescriptorT *status)
{
    SaAisErrorT code = ckpt.CheckpointStatusGet(handle, status);
    if (code == SA_AIS_OK && is_openais) {
        /* There, memoryUsed has 32 bits and follows the number of sections without padding. */
        SaUint32T used;
        memcpy(&used, (const char *)status + offsetof(SaCkptCheckpointDescriptorT, numberOfSections) + sizeof(SaUint32T), sizeof used);
        status->memoryUsed = used;
    }
    return code;
}
