/* libSaClm.so.3, .so.2 and .so.1: the binary interface of openais. It has only the functions of front_clm.c. */
#include "membership/tracker.h"

const bool clm_is_openais = true;
