/* The flavour of libSaCkpt.so.2 and libSaCkpt.so.3. */
#include "base/profile.h"

const struct flavour flavour = {.major = 1, .minor = 1, .profile = PROFILE_OPENAIS, .read_sets_data_size = true};
