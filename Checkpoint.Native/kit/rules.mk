# Compile and link rules shared by ../Makefile and the kit's Makefile. They are in this folder so that the kit builds on its own.
# The including file sets:
#   OBJECTS      the folder for object files
#   SOURCES      every C file that it compiles
#   FLAGS        flags for both compiling and linking
#   LINK_FLAGS   flags for linking only
#   flags_of     a function that gives the additional flags of one source file

ifeq ($(origin CC),default)
CC = gcc
endif

MAKEFLAGS += --no-builtin-rules
.DELETE_ON_ERROR:
.PHONY: FORCE

# Protects each word from the shell, so that a flag such as -Wl,-rpath,$ORIGIN reaches the compiler as it was given.
quote = $(foreach word,$1,'$(subst ','\'',$(word))')
objects_of = $(patsubst %.c,$(OBJECTS)/%.o,$1)
compile = $(CC) $(FLAGS) $(call flags_of,$1) -c $1

# The dependency file names its target through $(OBJECTS), so it stays valid however the output folder is spelled.
$(OBJECTS)/%.o: %.c $(OBJECTS)/commands
	mkdir -p $(@D)
	$(call compile,$<) -MMD -MP -MT '$$(OBJECTS)/$*.o' -o $@

# $(call link,ARGUMENTS) links the objects among the prerequisites. A running program keeps the old file, because the new one is renamed over it.
LINK_INPUTS = Makefile $(OBJECTS)/link-flags
link = $(CC) $(FLAGS) $(LINK_FLAGS) $(filter %.o,$^) $1 -o $@.new && mv -f $@.new $@

# These two files are rewritten only when their text changes, so that a new compiler, flag or list of sources causes a rebuild.
# Each line of "commands" is an entry of compile_commands.json.
json = "$(subst ",\",$(subst \,\\,$1))"
entry = {"directory": $(call json,$(CURDIR)), "file": "$1", "command": $(call json,$(call compile,$1))}
keep_if_changed = if cmp -s $@.new $@; then rm $@.new; else mv -f $@.new $@; fi

$(OBJECTS)/commands: FORCE | $(OBJECTS)
	$(file >$@.new)$(foreach source,$(SOURCES),$(file >>$@.new,$(call entry,$(source))))
	$(keep_if_changed)

$(OBJECTS)/link-flags: FORCE | $(OBJECTS)
	$(file >$@.new,$(LINK_FLAGS))
	$(keep_if_changed)

$(OBJECTS):
	mkdir -p $@

-include $(patsubst %.c,$(OBJECTS)/%.d,$(SOURCES))
