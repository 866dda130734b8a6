#include "base/profile.h"

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"

static bool read_name(const char *name, enum profile *profile)
{
    static const char *const names[] = {[PROFILE_STRICT] = "strict", [PROFILE_OPENSAF] = "opensaf", [PROFILE_OPENAIS] = "openais"};
    for (enum profile known = PROFILE_STRICT; name != NULL && known <= PROFILE_OPENAIS; known++)
        if (strcmp(name, names[known]) == 0) {
            *profile = known;
            return true;
        }
    return false;
}

bool profile_is_name(const char *text)
{
    enum profile profile;
    return read_name(text, &profile);
}

enum profile profile_of_environment(void)
{
    enum profile named;
    return !flavour.has_own_rules && read_name(getenv("CHECKPOINT_PROFILE"), &named) ? named : flavour.profile;
}

bool creates_as_openais_070(void)
{
    return flavour.is_openais_070 && !profile_is_name(getenv("CHECKPOINT_PROFILE"));
}

bool version_is_supported(enum profile profile, const SaVersionT *requested)
{
    SaUint8T lowest = profile == PROFILE_OPENSAF ? 1 : 0;
    return requested->releaseCode == 'B' && requested->majorVersion >= lowest && requested->majorVersion <= flavour.major;
}

static bool counts_as_b2(enum profile profile, const SaVersionT *requested)
{
    switch (profile) {
    case PROFILE_OPENAIS:
        return false;
    case PROFILE_OPENSAF:
        return requested->majorVersion == 2 && requested->minorVersion >= 2;
    default:
        return requested->majorVersion >= 2;
    }
}

void rules_init(struct rules *rules, enum profile profile, const SaVersionT *requested)
{
    bool opensaf = profile == PROFILE_OPENSAF;
    bool openais = profile == PROFILE_OPENAIS;
    bool strict = !opensaf && !openais;
    bool is_b2 = !flavour.has_own_rules && counts_as_b2(profile, requested);
    *rules = (struct rules){
        .profile = profile,
        .is_b2 = is_b2,
        .name_prefix = is_b2,
        .mode_checks_b2 = is_b2,
        .dispatch_handle_first = opensaf,
        .index_reset = opensaf,
        .refuses_null_data = openais,
        .refuses_negative_expiration = strict,
        .full_before_present = openais,
        .default_id_before_handle = !openais,
        .iteration_time_always = opensaf,
        .empty_vector_before_handle = strict,
        .refuses_empty_element = openais,
        .refuses_zero_buffer = opensaf,
        .refuses_read_past_max = opensaf,
        .write_sizes_before_access = opensaf,
        .write_past_max = opensaf ? SA_AIS_ERR_NO_RESOURCES : SA_AIS_ERR_INVALID_PARAM,
        .zero_synchronize_times_out = !opensaf,
        .zero_synchronize_before_handle = openais,
        .synchronize_asks_first = opensaf,
        .init_before_operation = openais,
        .ignores_unknown_modes = opensaf,
        .takes_no_mode = openais,
        .takes_mixed_creation_flags = openais,
        .creates_with_retention_minus_one = !strict,
        .sets_retention_minus_one = openais,
        .negative_time_is_end = openais,
        /* OpenSAF does not time less than its tick of 10 ms. openais ignores all timeouts, but our programs rely on the long ones. */
        .open_timeout_ignored_below = strict ? 1 : 10 * NS_PER_MS,
        .open_timeout_min = openais ? NS_PER_S : 0,
        .reads_empty_vector = openais,
        .reads_until_missing = !strict,
    };
}

SaTimeT rules_time(const struct rules *rules, SaTimeT time)
{
    return time < 0 && rules->negative_time_is_end ? SA_TIME_END : time;
}

int64_t rules_open_limit(const struct rules *rules, SaTimeT timeout, int64_t default_limit)
{
    if (timeout < rules->open_timeout_ignored_below)
        return default_limit;
    return timeout < rules->open_timeout_min ? rules->open_timeout_min : timeout;
}

void rules_default(struct rules *rules)
{
    SaVersionT lowest = {'B', 1, 1};
    rules_init(rules, profile_of_environment(), &lowest);
}
