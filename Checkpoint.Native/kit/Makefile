# Builds the conformance kit as $(OUT)/conformance. It needs nothing outside this folder. Call it through build.sh.
OUT = ../build
EXTRA_FLAGS =

OBJECTS = $(OUT)/kit
SOURCES := $(sort $(wildcard *.c))
FLAGS = -std=c11 -D_GNU_SOURCE -Wall -Wextra -Wpedantic -Werror -O1 -g $(call quote,$(value EXTRA_FLAGS))
LINK_FLAGS =
flags_of =

# Under a sanitizer gcc loses track of value ranges and gives false warnings.
ifneq ($(value EXTRA_FLAGS),)
FLAGS += -Wno-format-truncation -Wno-maybe-uninitialized
endif

# The flags above are gcc's, so the environment's CC does not apply.
CC = gcc

.PHONY: all
all: $(OUT)/conformance

include rules.mk

$(OUT)/conformance: $(call objects_of,$(SOURCES)) $(LINK_INPUTS)
	$(call link,-ldl -lpthread)
