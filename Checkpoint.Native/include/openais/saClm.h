/*
 * The Cluster Membership Service B.01.01 as openais programs are built against it. Belongs to libSaClm.so.3.
 */
#ifndef OPENAIS_SA_CLM_H
#define OPENAIS_SA_CLM_H

#include "saAis.h"

#include "../saClm_B_01_01.h"

#endif
