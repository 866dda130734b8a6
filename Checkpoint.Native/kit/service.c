/* The service between two cases: cleaning up, asking whether it still answers, and restarting it. Each runs in a process of its own. */
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "command.h"
#include "linuxha.h"
#include "membership.h"
#include "report.h"

enum { ANSWER_SECONDS = 25 };

/* A failed kill is ignored, because a node may be dead already. The nodes start together, because one alone may wait for a majority. */
static const char restart_all_nodes[] = ". \"$0\" || exit; declare -F node_kill >/dev/null && end=node_kill || end=node_stop; "
                                        "for n in 3 2 1; do $end $n; done; for n in 1 2 3; do node_start $n & p+=($!); done; "
                                        "for n in 0 1 2; do wait ${p[n]} || failed=1; done; exit ${failed:-0}";

static bool is_answer(SaAisErrorT code) {
    return code != SA_AIS_ERR_TRY_AGAIN && code != SA_AIS_ERR_TIMEOUT && code != SA_AIS_ERR_LIBRARY;
}

/* Initialize alone may be answered by the library, so one harmless question follows it. */
static SaAisErrorT ask_service(void) {
    uint64_t handle = 0;
    SaVersionT version = kit_version_of(1, 1);
    if (kit_interface() == KIT_A01)
        return KIT_CALL(HA.Initialize(&(int){0}, NULL, &ha_version));
    bool is_membership = kit_interface() == KIT_CLM;
    SaAisErrorT code = KIT_CALL(is_membership ? CLM.Initialize(&handle, NULL, &version) : K.Initialize(&handle, NULL, &version));
    if (code != SA_AIS_OK)
        return code;
    if (is_membership)
        return KIT_CALL(CLM.ClusterNodeGet(handle, CLM_LOCAL_NODE, KIT_OPEN_TIMEOUT, &(struct clm_node){0}));
    char absent[SA_MAX_NAME_LENGTH];
    (void)snprintf(absent, sizeof absent, "%s%s", kit_prefix(), kit_unique());
    return KIT_CALL(K.CheckpointOpen(handle, kit_name_from(absent), NULL, KIT_READ, KIT_OPEN_TIMEOUT * kit_patience(), &(SaCkptCheckpointHandleT){0}));
}

static void give_up(int signal) {
    (void)signal;
    _exit(KIT_NO_SERVICE);
}

static bool is_serving(void) {
    (void)signal(SIGALRM, give_up);
    alarm(ANSWER_SECONDS * (unsigned)kit_patience());
    SaAisErrorT code = ask_service();
    alarm(0);
    if (!is_answer(code))
        (void)fprintf(stderr, "conformance: the library answers %s\n", kit_code_name(code));
    return is_answer(code);
}

static bool unlink_all(unsigned count) {
    SaCkptHandleT handle = 0;
    if (kit_interface() == KIT_A01)
        return ha_unlink_all(kit_report->names, count);
    if (kit_interface() == KIT_CLM)
        clm_load_checkpoints();
    if (KIT_CALL(K.Initialize(&handle, NULL, &(SaVersionT){'B', 1, 1})) != SA_AIS_OK)
        return true; /* A library that cannot even be initialized has made nothing. */
    for (const SaNameT *name = kit_report->names; name < kit_report->names + count; name++)
        if (name->length > 0 && !is_answer(KIT_CALL(K.CheckpointUnlink(handle, name))))
            return false;
    return true;
}

int kit_clean(void) {
    unsigned count = atomic_load(&kit_report->name_count);
    if (atomic_load(&kit_report->fault_given) != 0)
        kit_fault("none");
    kit_nodes_restore();
    if (!is_serving())
        return KIT_NO_SERVICE;
    if (count == 0 || unlink_all(count < KIT_NAMES_MAX ? count : KIT_NAMES_MAX))
        return 0;
    return is_serving() ? KIT_NOT_UNLINKED : KIT_NO_SERVICE;
}

bool kit_can_restart(void) {
    return getenv("CKPT_KIT_RESTART") != NULL || getenv(KIT_NODES_VARIABLE) != NULL;
}

int kit_restart(void) {
    const char *local[] = {getenv("CKPT_KIT_RESTART"), NULL};
    const char *all[] = {"bash", "-c", restart_all_nodes, getenv(KIT_NODES_VARIABLE), NULL};
    /* What has ended one daemon has often ended those of the other nodes too. */
    int code = kit_command_wait(kit_command_start(getenv(KIT_NODES_VARIABLE) != NULL ? all : local, -1));
    atomic_store(&kit_report->fault_given, 0);
    return code == 0 ? kit_clean() : KIT_NO_SERVICE;
}
