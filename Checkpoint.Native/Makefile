# Builds both libraries, their test programs, the benchmark, the conformance kit and compile_commands.json in $(OUT).
# Call it through build.sh, which chooses OUT and VARIANT and keeps two builds from running at once.
OUT = build
# Empty, asan, tsan, or library (only the libraries, with the user's flags and without -Werror).
VARIANT =

SANITIZE_asan = -fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer
SANITIZE_tsan = -fsanitize=thread
SANITIZE = $(SANITIZE_$(VARIANT))

OBJECTS = $(OUT)/objects
LIBRARY_SOURCES := $(sort $(wildcard src/*/*.c))
BENCH_SOURCES := $(sort $(wildcard bench/*.c))
# The test of extreme arguments loads the library as the kit does.
EXTREME_SOURCES := $(sort $(wildcard extreme/*.c)) kit/vendor.c
# Programs that link the library as an application would.
APPLICATIONS = $(addprefix $(OUT)/,threads soak golden_calls refusals hot_path frames ahead)
LIBRARIES = $(addprefix $(OUT)/,libSaCkpt.so.1 libSaCkpt.so.3 libSaCkpt.so openais/libSaCkpt.so)

.PHONY: all kit
FLAGS = -std=c11 -D_GNU_SOURCE -O2 -g -Wall -Wextra -pthread
ifeq ($(VARIANT),library)
all: $(LIBRARIES)
SOURCES = $(LIBRARY_SOURCES)
FLAGS += $(call quote,$(value CPPFLAGS) $(value CFLAGS))
LINK_FLAGS = $(call quote,$(value LDFLAGS))
else
all: $(LIBRARIES) $(APPLICATIONS) $(addprefix $(OUT)/,shown bench extreme compile_commands.json) kit
SOURCES = $(LIBRARY_SOURCES) $(sort $(wildcard tests/*.c)) $(BENCH_SOURCES) $(EXTREME_SOURCES)
FLAGS += -Wpedantic -Werror $(SANITIZE)
LINK_FLAGS =
endif

FLAGS_src = -fPIC -fvisibility=hidden -Iinclude -Isrc
FLAGS_tests = -Iinclude -Isrc
FLAGS_bench = -Iinclude
FLAGS_extreme = -Ikit
flags_of = $(FLAGS_$(firstword $(subst /, ,$1)))

include kit/rules.mk

# --- the libraries ---

CORE = $(call objects_of,$(filter-out src/abi/front_%,$(LIBRARY_SOURCES)))
SHARED = -shared -Wl,-soname,$(basename $(basename $(@F))) -Wl,--version-script,$(filter %.map,$^) -Wl,-z,nodelete -Wl,-z,relro -Wl,-z,now
# A sanitizer's symbols come from the program, so they are undefined in the library.
ifeq ($(SANITIZE),)
SHARED += -Wl,-z,defs
endif

$(OUT)/libSaCkpt.so.1.0.2: $(OBJECTS)/src/abi/front_opensaf.o $(CORE) src/abi/opensaf.map $(LINK_INPUTS)
	$(call link,$(SHARED))

$(OUT)/libSaCkpt.so.3.0.0: $(OBJECTS)/src/abi/front_openais.o $(CORE) src/abi/openais.map $(LINK_INPUTS)
	$(call link,$(SHARED))

$(OUT)/libSaCkpt.so.1: $(OUT)/libSaCkpt.so.1.0.2
$(OUT)/libSaCkpt.so.3: $(OUT)/libSaCkpt.so.3.0.0
$(OUT)/libSaCkpt.so: $(OUT)/libSaCkpt.so.1
$(OUT)/libSaCkpt.so.1 $(OUT)/libSaCkpt.so.3 $(OUT)/libSaCkpt.so:
	ln -sfn $(<F) $@

# Both libraries are linked with -lSaCkpt, so the second link name needs a folder of its own.
$(OUT)/openais/libSaCkpt.so: $(OUT)/libSaCkpt.so.3
	mkdir -p $(@D)
	ln -sfn ../$(<F) $@

# --- the programs ---

WITH_LIBRARY = -L$(OUT) -lSaCkpt -Wl,-rpath,'$$ORIGIN'
# The fake host encodes its messages with the library's own code.
FAKE_HOST = $(call objects_of,tests/fake_host.c src/wire/frame.c src/wire/message.c src/wire/wire.c)

$(OUT)/hot_path $(OUT)/frames: $(OBJECTS)/tests/allocations.o
$(OUT)/frames $(OUT)/ahead: $(FAKE_HOST)
$(APPLICATIONS): $(OUT)/%: $(OBJECTS)/tests/%.o $(OUT)/libSaCkpt.so $(LINK_INPUTS)
	$(call link,$(WITH_LIBRARY))

$(OUT)/shown: $(call objects_of,tests/shown.c src/wire/shown.c src/base/deadline.c) $(LINK_INPUTS)
	$(call link)

$(OUT)/bench: $(call objects_of,$(BENCH_SOURCES)) $(OUT)/libSaCkpt.so $(LINK_INPUTS)
	$(call link,$(WITH_LIBRARY))

$(OUT)/extreme: $(call objects_of,$(EXTREME_SOURCES)) $(LINK_INPUTS)
	$(call link,-ldl)

kit:
	$(MAKE) -C kit OUT=$(if $(filter /%,$(OUT)),,../)$(OUT) EXTRA_FLAGS='$(SANITIZE)'

# For editors and clang tools.
$(OUT)/compile_commands.json: $(OBJECTS)/commands kit
	sed '1s/^/[\n/; $$!s/$$/,/; $$s/$$/\n]/' $< $(OUT)/kit/commands >$@
