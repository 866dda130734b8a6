/* Which cases apply to a library, and which failures count against it. */
#include <stdlib.h>

#include "report.h"

const char *kit_source_of(const struct kit_case *c) {
    switch (c->flags & KIT_SOURCES) {
    case 0: return (c->flags & KIT_A01) != 0 ? "Linux-HA" : "standard";
    case KIT_OF_OPENSAF: return "OpenSAF";
    case KIT_OF_OPENAIS: return "openais";
    case KIT_OF_BOTH: return "OpenSAF and openais";
    default: return "Checkpoint";
    }
}

static bool binds(const struct kit_case *c) {
    if (!kit_is_ours())
        return (c->flags & KIT_SOURCES) == 0;
    return (c->flags & KIT_BY_PROFILE(0, KIT_NOT_IN_OPENSAF, KIT_NOT_IN_OPENAIS)) == 0;
}

enum kit_outcome kit_judged(const struct kit_case *c, enum kit_outcome outcome) {
    return outcome == KIT_FAIL && !binds(c) ? KIT_DIFFERS : outcome;
}

bool kit_counts_against(const struct kit_result *result) {
    return result->outcome == KIT_FAIL || result->outcome == KIT_ERROR || (result->outcome == KIT_BLOCKED && binds(result->c));
}

bool kit_begins_with_any(const char *id, const char *const *beginnings) {
    for (; *beginnings != NULL; beginnings++)
        if (strncmp(id, *beginnings, strlen(*beginnings)) == 0)
            return true;
    return false;
}

const char *kit_reason_against(const struct kit_run *run, const struct kit_case *c) {
    if (c->run == NULL)
        return c->reason;
    if (kit_begins_with_any(c->id, run->excluded))
        return "left out by --exclude";
    if ((c->flags & KIT_B2) != 0 && kit_is_so3())
        return "needs a later version than the B.01.01 of this library";
    if ((c->flags & KIT_SOURCES) == KIT_BY_PROFILE(KIT_SOURCES, KIT_OF_OPENAIS, KIT_OF_OPENSAF))
        return "the practice of another vendor than the profile's";
    if ((c->flags & KIT_N) != 0 && getenv(KIT_NODES_VARIABLE) == NULL)
        return "needs three nodes, and --nodes is not given";
    if ((c->flags & KIT_FAULT) != 0 && getenv("CKPT_KIT_FAULT") == NULL)
        return "needs a fault, and CKPT_KIT_FAULT is not set";
    if ((c->flags & KIT_RESTART) != 0 && getenv("CKPT_KIT_RESTART") == NULL)
        return "needs a restart of the service, and CKPT_KIT_RESTART is not set";
    return NULL;
}
