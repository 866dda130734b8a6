/* The functions for extended names, which OpenSAF's libraries export. */
#include "abi/export.h"
#include "base/name.h"

/* Weak: other libraries of the SA Forum family define these two as well. */
__attribute__((weak)) EXPORTED void saAisNameLend(SaConstStringT value, SaNameT *name)
{
    name_lend(value, name);
}

__attribute__((weak)) EXPORTED SaConstStringT saAisNameBorrow(const SaNameT *name)
{
    return name_borrow(name);
}
