/* What the file of the library exports. */
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "kit.h"

struct image {
    const unsigned char *bytes;
    size_t size;
    const Elf64_Shdr *symbols, *versions, *nodes;
};

/* A part of the file, checked to lie inside it. */
static const void *part(const struct image *image, uint64_t offset, uint64_t size) {
    if (offset > image->size || size > image->size - offset)
        kit_error("the library's file has a table outside of itself");
    return image->bytes + offset;
}

static struct image map_library(void) {
    struct stat stat;
    int fd = open(kit_vendor_file(), O_RDONLY | O_CLOEXEC);
    if (fd < 0 || fstat(fd, &stat) != 0)
        kit_error("%s: %s", kit_vendor_file(), strerror(errno));
    struct image image = {.size = (size_t)stat.st_size};
    image.bytes = mmap(NULL, image.size, PROT_READ, MAP_PRIVATE, fd, 0);
    close(fd);
    if (image.bytes == MAP_FAILED)
        kit_error("mmap: %s", strerror(errno));

    const Elf64_Ehdr *header = part(&image, 0, sizeof *header);
    if (memcmp(header->e_ident, ELFMAG, SELFMAG) != 0 || header->e_ident[EI_CLASS] != ELFCLASS64)
        kit_not_applicable("the library is no 64-bit ELF file");
    const Elf64_Shdr *sections = part(&image, header->e_shoff, (uint64_t)header->e_shnum * sizeof *sections);
    for (unsigned i = 0; i < header->e_shnum; i++) {
        if (sections[i].sh_type == SHT_DYNSYM)
            image.symbols = &sections[i];
        if (sections[i].sh_type == SHT_GNU_versym)
            image.versions = &sections[i];
        if (sections[i].sh_type == SHT_GNU_verdef)
            image.nodes = &sections[i];
    }
    if (image.symbols == NULL)
        kit_not_applicable("the library's file has no section headers to find its dynamic symbols by");
    return image;
}

static const char *string_at(const struct image *image, const Elf64_Shdr *table, uint64_t offset) {
    const Elf64_Ehdr *header = part(image, 0, sizeof *header);
    const Elf64_Shdr *sections = part(image, header->e_shoff, (uint64_t)header->e_shnum * sizeof *sections);
    if (table->sh_link >= header->e_shnum)
        kit_error("a table of the library's file names no strings");
    return part(image, sections[table->sh_link].sh_offset + offset, 1);
}

/* "" for none: the base version, or a library without version nodes. */
static const char *node_of(const struct image *image, size_t symbol) {
    if (image->versions == NULL || image->nodes == NULL)
        return "";
    const Elf64_Versym *version = part(image, image->versions->sh_offset + symbol * sizeof *version, sizeof *version);
    uint64_t at = image->nodes->sh_offset;
    for (unsigned left = image->nodes->sh_info; left > 0; left--) {
        const Elf64_Verdef *node = part(image, at, sizeof *node);
        const Elf64_Verdaux *name = part(image, at + node->vd_aux, sizeof *name);
        if (node->vd_ndx == (*version & 0x7fff) && (node->vd_flags & VER_FLG_BASE) == 0)
            return string_at(image, image->nodes, name->vda_name);
        at += node->vd_next;
    }
    return "";
}

void kit_expect_exports(const char *const *names, size_t count, const char *expected_node) {
    struct image image = map_library();
    unsigned *seen = kit_keep(count * sizeof *seen);
    for (size_t i = 0; i < image.symbols->sh_size / sizeof(Elf64_Sym); i++) {
        const Elf64_Sym *symbol = part(&image, image.symbols->sh_offset + i * sizeof *symbol, sizeof *symbol);
        const char *name = string_at(&image, image.symbols, symbol->st_name);
        unsigned visibility = ELF64_ST_VISIBILITY(symbol->st_other);
        bool local = ELF64_ST_BIND(symbol->st_info) == STB_LOCAL || visibility == STV_HIDDEN || visibility == STV_INTERNAL;
        bool is_node = symbol->st_shndx == SHN_ABS && strcmp(name, expected_node) == 0;
        if (symbol->st_shndx == SHN_UNDEF || local || is_node)
            continue;
        size_t place = 0;
        while (place < count && strcmp(names[place], name) != 0)
            place++;
        if (place == count)
            kit_fail("no other exports", "%s", name);
        seen[place]++;
        /* openais leaves this one without version by a slip; programs work with both. */
        const char *node = node_of(&image, i);
        if (strcmp(node, expected_node) != 0 && !(strcmp(name, "saCkptSectionOverwrite") == 0 && *node == '\0'))
            kit_fail(*expected_node != '\0' ? expected_node : "exports without a version", "%s under \"%s\"", name, node);
    }
    for (size_t i = 0; i < count; i++)
        KIT_TRUE(seen[i] == 1, "%s exported once, not %u times", names[i], seen[i]);
}
