# Builds the libraries, their test programs, the benchmark, the conformance kit and compile_commands.json in $(OUT).
# Call it through build.sh, which chooses OUT and VARIANT and keeps two builds from running at once.
OUT = build
# Empty, asan, tsan, library (only the libraries, with the user's flags and without -Werror), or tracker (only libtracker.so).
VARIANT =

SANITIZE_asan = -fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer
SANITIZE_tsan = -fsanitize=thread
SANITIZE = $(SANITIZE_$(VARIANT))

OBJECTS = $(OUT)/objects
LIBRARY_SOURCES := $(sort $(wildcard src/*/*.c))
TRACKER_SOURCES := $(sort $(wildcard src/tracking/*.c)) src/wire/message.c src/wire/wire.c
BENCH_SOURCES := $(sort $(wildcard bench/*.c))
# The test of extreme arguments loads the library as the kit does.
EXTREME_SOURCES := $(sort $(wildcard extreme/*.c)) kit/vendor.c kit/command.c
COMPARE_SOURCES := $(sort $(wildcard compare/*.c))
# Programs that link the library as an application would.
APPLICATIONS = $(addprefix $(OUT)/,threads soak golden_calls refusals hot_path frames ahead farewell profiles timeouts commands)
APPLICATIONS += $(OUT)/standby $(OUT)/daemon
# The oldest name of openais is also OpenSAF's, so it has a folder that no program searches by accident.
OPENAIS_CKPT = libSaCkpt.so.3.0.0 libSaCkpt.so.2.0.0 openais-0.70/libSaCkpt.so.1.0.0
OPENAIS_CLM = libSaClm.so.3.0.0 libSaClm.so.2.0.0 libSaClm.so.1.0.0
LIBRARY_FILES = $(addprefix $(OUT)/,libSaCkpt.so.1.0.2 libckpt.so.0.0.0 libSaClm.so.0.0.0 $(OPENAIS_CKPT) $(OPENAIS_CLM))
LIBRARIES = $(LIBRARY_FILES) $(addprefix $(OUT)/,libSaCkpt.so libSaClm.so libckpt.so openais/libSaCkpt.so openais/libSaClm.so)

.PHONY: all kit
VISIBILITY = hidden
FLAGS = -std=c11 -D_GNU_SOURCE -O2 -g -Wall -Wextra -pthread
ifeq ($(VARIANT),library)
all: $(LIBRARIES)
SOURCES = $(LIBRARY_SOURCES)
FLAGS += $(call quote,$(value CPPFLAGS) $(value CFLAGS))
LINK_FLAGS = $(call quote,$(value LDFLAGS))
else ifeq ($(VARIANT),tracker)
all: $(OUT)/libtracker.so
SOURCES = $(TRACKER_SOURCES) tests/simulated_tracker.c tests/queue_invariants.c
FLAGS += -fPIC -DVERIFY_INVARIANTS
VISIBILITY = default
else
all: $(LIBRARIES) $(APPLICATIONS) $(addprefix $(OUT)/,shown tracker-rules bench extreme compare compile_commands.json) kit
SOURCES = $(LIBRARY_SOURCES) $(sort $(wildcard tests/*.c)) $(BENCH_SOURCES) $(EXTREME_SOURCES) $(COMPARE_SOURCES)
FLAGS += -Wpedantic -Werror $(SANITIZE)
LINK_FLAGS =
endif

FLAGS_src = -fPIC -fvisibility=$(VISIBILITY) -Iinclude -Isrc
FLAGS_tests = -Iinclude -Isrc
FLAGS_bench = -Iinclude
FLAGS_extreme = -Ikit
FLAGS_compare = -Iinclude
flags_of = $(FLAGS_$(firstword $(subst /, ,$1)))

include kit/rules.mk

ifeq ($(shell echo __SIZEOF_POINTER__ | $(CC) $(FLAGS) -E -P -x c - | tail -n 1),4)
$(error The libraries cannot be built for 32 bits: they have only the 64-bit ABIs of OpenSAF, openais and Linux-HA)
endif

# --- the libraries ---

CORE = $(call objects_of,$(filter-out src/abi/front_% src/linuxha/% src/membership/%,$(LIBRARY_SOURCES)))
SHARED = -shared -Wl,-soname,$(basename $(basename $(@F))) -Wl,--version-script,$(filter %.map,$^) -Wl,-z,nodelete -Wl,-z,relro -Wl,-z,now
# A sanitizer's symbols come from the program, so they are undefined in the library.
ifeq ($(SANITIZE),)
SHARED += -Wl,-z,defs
endif

front = $(patsubst %,$(OBJECTS)/src/abi/front_%.o,$1)
LINUX_HA = $(call objects_of,$(wildcard src/linuxha/*.c))
MEMBERSHIP = $(call objects_of,$(wildcard src/membership/*.c)) $(call front,clm)

$(OUT)/libSaCkpt.so.1.0.2: $(call front,opensaf names) src/abi/opensaf.map
$(addprefix $(OUT)/,$(OPENAIS_CKPT)): $(call front,openais) src/abi/openais.map
$(OUT)/libSaCkpt.so.3.0.0 $(OUT)/libSaCkpt.so.2.0.0: $(call front,openais_later)
$(OUT)/openais-0.70/libSaCkpt.so.1.0.0: $(call front,openais_070)
$(OUT)/libckpt.so.0.0.0: $(call front,linuxha) $(LINUX_HA) src/abi/plain.map
$(OUT)/libSaClm.so.0.0.0: $(call front,clm_opensaf names) $(MEMBERSHIP) src/abi/plain.map
$(addprefix $(OUT)/,$(OPENAIS_CLM)): $(call front,clm_openais) $(MEMBERSHIP) src/abi/clm_openais.map

# Each file with the link of its soname.
$(LIBRARY_FILES): $(CORE) $(LINK_INPUTS)
	mkdir -p $(@D)
	$(call link,$(SHARED))
	ln -sfn $(@F) $(basename $(basename $@))

$(OUT)/libSaCkpt.so: $(OUT)/libSaCkpt.so.1.0.2
$(OUT)/libSaClm.so: $(OUT)/libSaClm.so.0.0.0
$(OUT)/libckpt.so: $(OUT)/libckpt.so.0.0.0
$(OUT)/libSaCkpt.so $(OUT)/libSaClm.so $(OUT)/libckpt.so:
	ln -sfn $(basename $(basename $(<F))) $@

# Both families link with the same names, so those of openais need a folder of their own.
$(OUT)/openais/%.so: $(OUT)/%.so.3.0.0
	mkdir -p $(@D)
	ln -sfn ../$*.so.3 $@

# The change tracker alone, for the simulation.
$(OUT)/libtracker.so: $(call objects_of,$(SOURCES)) $(LINK_INPUTS)
	$(call link,-shared)

# --- the programs ---

WITH_LIBRARY = -L$(OUT) -lSaCkpt -Wl,-rpath,'$$ORIGIN'
# The fake host encodes its messages with the library's own code.
FAKE_HOST = $(call objects_of,tests/fake_host.c src/wire/frame.c src/wire/message.c src/wire/wire.c)

$(OUT)/hot_path $(OUT)/frames $(OUT)/standby: $(OBJECTS)/tests/allocations.o
$(OUT)/frames $(OUT)/ahead $(OUT)/farewell $(OUT)/timeouts $(OUT)/standby $(OUT)/daemon: $(FAKE_HOST)
$(OUT)/profiles $(OUT)/timeouts: $(OBJECTS)/src/base/profile.o
$(APPLICATIONS): $(OUT)/%: $(OBJECTS)/tests/%.o $(OUT)/libSaCkpt.so $(LINK_INPUTS)
	$(call link,$(WITH_LIBRARY))

$(OUT)/shown: $(call objects_of,tests/shown.c src/wire/shown.c src/base/deadline.c) $(LINK_INPUTS)
	$(call link)

# The library's own object of the tracker does not verify the invariants. It is a prerequisite for the sake of its headers.
$(OBJECTS)/verified_tracker.o: src/tracking/change_tracker.c $(OBJECTS)/src/tracking/change_tracker.o
	$(call compile,$<) -DVERIFY_INVARIANTS -o $@

RULES_SOURCES = tests/tracker.c tests/queue_invariants.c $(filter-out %/change_tracker.c,$(TRACKER_SOURCES))
$(OUT)/tracker-rules: $(call objects_of,$(RULES_SOURCES)) $(OBJECTS)/verified_tracker.o $(LINK_INPUTS)
	$(call link)

$(OUT)/bench: $(call objects_of,$(BENCH_SOURCES)) $(OUT)/libSaCkpt.so $(LINK_INPUTS)
	$(call link,$(WITH_LIBRARY))

$(OUT)/extreme: $(call objects_of,$(EXTREME_SOURCES)) $(LINK_INPUTS)
	$(call link,-ldl)

$(OUT)/compare: $(call objects_of,$(COMPARE_SOURCES)) $(LINK_INPUTS)
	$(call link,-ldl)

kit:
	$(MAKE) -C kit OUT=$(if $(filter /%,$(OUT)),,../)$(OUT) EXTRA_FLAGS='$(SANITIZE)'

# For editors and clang tools.
$(OUT)/compile_commands.json: $(OBJECTS)/commands kit
	sed '1s/^/[\n/; $$!s/$$/,/; $$s/$$/\n]/' $< $(OUT)/kit/commands >$@
