/* The unusual things that a call can do or show. A transcript names those of each call, and --avoid leaves them out. */
#ifndef COMPARE_EDGES_H
#define COMPARE_EDGES_H

enum {
    /* A service may refuse the call for it. */
    FAULT = 1,
    /* That service is known to differ from our profile of it. docs/C.md lists what a program can rely on. */
    OPENSAF = 2,
    OPENAIS = 4,
    /* It crashes or hangs one of the services, or its library. */
    CRASHES = 8
};

#define EDGES(X) \
    X(two_faults, OPENSAF | OPENAIS) \
    X(bad_handle, FAULT) \
    X(no_access, FAULT) \
    X(no_active_replica, FAULT) \
    X(wrong_kind, FAULT) \
    X(unlinked, FAULT) \
    X(no_checkpoint, FAULT) \
    X(no_prefix, OPENSAF) \
    X(no_mode, FAULT) \
    X(unknown_mode, FAULT) \
    X(attributes_mismatch_mode, FAULT) \
    X(other_attributes, FAULT) \
    X(first_retention, OPENSAF | OPENAIS) \
    X(current_retention, 0) \
    X(mixed_creation_flags, FAULT) \
    X(no_update_option, FAULT | OPENAIS) \
    X(no_sections, FAULT | OPENSAF | OPENAIS) \
    X(size_above_product, FAULT) \
    X(negative_retention, FAULT) \
    X(corrected_attributes, OPENSAF | OPENAIS) \
    X(short_retention, 0) \
    X(negative_timeout, FAULT) \
    X(zero_timeout, 0) \
    X(short_timeout, 0) \
    X(async_fault, OPENAIS | CRASHES) \
    X(async_reopen, OPENSAF) \
    X(no_section, FAULT) \
    X(section_exists, FAULT) \
    X(full, FAULT) \
    X(default_section, FAULT) \
    X(generated_id, OPENAIS) \
    X(generated_id_above_max, OPENSAF | CRASHES) \
    X(generated_length, OPENSAF | OPENAIS) \
    X(id_above_max, FAULT) \
    X(long_id, FAULT) \
    X(empty_id, FAULT | OPENAIS) \
    X(null_data, 0) \
    X(no_bytes, 0) \
    X(no_elements, FAULT) \
    X(empty_write, OPENAIS) \
    X(size_above_max, FAULT) \
    X(end_above_max, FAULT) \
    X(write_above_max, OPENAIS) \
    X(past_expiration, 0) \
    X(created_expired, OPENAIS) \
    X(expires_unlinked, OPENAIS) \
    X(negative_expiration, FAULT) \
    X(gap, OPENSAF | OPENAIS) \
    X(empty_write_past_end, OPENSAF) \
    X(partial_write, OPENSAF | OPENAIS) \
    X(partial_read, 0) \
    X(refused_read_vector, OPENSAF | OPENAIS) \
    X(read_index, OPENAIS) \
    X(read_at_offset, OPENAIS) \
    X(library_buffer_at_offset, OPENAIS | CRASHES) \
    X(read_past_end, FAULT) \
    X(read_nothing, OPENSAF) \
    X(library_buffer, 0) \
    X(library_buffer_size, OPENAIS) \
    X(unknown_filter, FAULT) \
    X(corrupted_filter, OPENAIS) \
    X(lists_set_expiration, OPENSAF) \
    X(lists_past_expiration, OPENSAF | OPENAIS) \
    X(lists_beyond_end, OPENAIS) \
    X(lists_default_section, OPENSAF) \
    X(iteration_order, OPENSAF | OPENAIS) \
    X(last_update, OPENSAF | OPENAIS)

#define EDGE_NAME(name, kinds) EDGE_##name,
enum edge { EDGES(EDGE_NAME) EDGE_COUNT };
#undef EDGE_NAME

#endif
