/*
 * AIS A.01.01 as programs for Linux-HA's heartbeat include it. Only the Checkpoint Service is here.
 */
#ifndef SAF_AIS_H
#define SAF_AIS_H

#include "ais_checkpoint.h"

#endif
