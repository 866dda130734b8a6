/* The types of <saf/ais.h> under other names, since that header cannot share a file with the core's. */
#ifndef HA_TYPES_H
#define HA_TYPES_H

#include <stdbool.h>

#include "base/ais.h"

enum { HA_NAME_MAX = 32, HA_READ = 1, HA_WRITE = 2, HA_COLOCATED = 4 };

struct ha_name {
    SaUint16T length;
    char value[HA_NAME_MAX];
};

struct ha_attributes {
    unsigned long flags;
    int size;
    SaTimeT retention;
    unsigned long max_sections;
    int max_section_size;
    unsigned long max_id_size;
};

struct ha_id {
    void *bytes;
    unsigned long length;
};

struct ha_creation {
    struct ha_id *id;
    SaTimeT expiration;
};

struct ha_descriptor {
    struct ha_id id;
    SaTimeT expiration;
    int size;
    int state;
    SaTimeT last_update;
};

struct ha_element {
    struct ha_id id;
    void *data;
    int size;
    int offset;
    int read_size;
};

struct ha_status {
    struct ha_attributes attributes;
    unsigned long sections;
    unsigned long memory_used;
};

struct ha_callbacks {
    void (*open)(int invocation, const int *checkpoint, int error);
    void (*synchronize)(int invocation, int error);
};

/* The code of A.01.01 for a condition of the core. */
int ha_code(SaAisErrorT error);

/* Before the current second. */
bool ha_is_past(SaTimeT moment);

#endif
