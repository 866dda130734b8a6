/* Asserts the sizes and offsets that existing 64-bit programs were compiled with. */
#ifndef CKPT_LAYOUT_H
#define CKPT_LAYOUT_H

#include <stddef.h>

#define SIZE(type, bytes) _Static_assert(sizeof(type) == (bytes), #type)
#define FIELD(type, field, offset, bytes) \
    _Static_assert(offsetof(type, field) == (offset) && sizeof(__typeof__(((type *)0)->field)) == (bytes), #type "." #field)

#endif
