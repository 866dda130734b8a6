#include "linuxha/types.h"

#include "base/deadline.h"

int ha_code(SaAisErrorT error)
{
    if (error == SA_AIS_ERR_BAD_HANDLE)
        return SA_AIS_ERR_INVALID_PARAM;
    if (error == SA_AIS_ERR_NO_SPACE || error == SA_AIS_ERR_TOO_BIG)
        error = SA_AIS_ERR_FAILED_OPERATION;
    /* A.01.01 has SA_ERR_SYSTEM at 17, which moves the next codes by one. */
    if (error <= SA_AIS_ERR_INTERRUPT)
        return (int)error;
    return error <= SA_AIS_ERR_MESSAGE_ERROR ? (int)error + 1 : SA_AIS_ERR_LIBRARY;
}

bool ha_is_past(SaTimeT moment)
{
    return moment / NS_PER_S < time(NULL);
}
