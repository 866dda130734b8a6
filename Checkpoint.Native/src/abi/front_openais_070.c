/* The flavour of openais-0.70/libSaCkpt.so.1. */
#include "base/profile.h"

const struct flavour flavour = {.major = 1, .minor = 1, .profile = PROFILE_OPENAIS, .read_sets_data_size = true, .is_openais_070 = true};
