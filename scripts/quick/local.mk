# configure --enable-quick-build, for ./run and ./check. It needs GNU make.
# Packages and the clang build do without it, so they still find a missing #include.
if QUICK_BUILD
# The compiler lists the headers by itself. automake's way starts six more processes for each source file.
QUICK_FLAGS = $(PRECOMPILED) -MMD -MP
DEPENDENCY_FILES := $(shell find src tui views tests tools bench scripts -name '*.d' 2>/dev/null) $(wildcard *.d)
-include $(DEPENDENCY_FILES)
# Spares make the search for rules that could build these.
$(DEPENDENCY_FILES): ;
CLEANFILES += $(DEPENDENCY_FILES)
endif

if PRECOMPILE
# Parsing the same headers again takes a fifth of the compiler's time. Each group gets those that most of its files include.
# A file cannot define a name that its group's header has, even if it does not include that one.
MODEL_GROUP = $(libmodel_a_OBJECTS) $(libio_a_OBJECTS) $(libconfig_a_OBJECTS)
ANALYSIS_GROUP = $(libanalysis_a_OBJECTS) $(libintake_a_OBJECTS) $(libfeatures_a_OBJECTS)
ACTIONS_GROUP = $(libactions_a_OBJECTS) $(liboutput_a_OBJECTS) $(libviews_a_OBJECTS)
APP_GROUP = $(libapp_a_OBJECTS) $(libui_a_OBJECTS)
UNIT_GROUP = $(UNIT_TESTS:=.o) $(EXHAUSTIVE_TESTS:=.o)

$(MODEL_GROUP): scripts/quick/model.h.gch
$(ANALYSIS_GROUP): scripts/quick/analysis.h.gch
$(ACTIONS_GROUP): scripts/quick/actions.h.gch
$(APP_GROUP): scripts/quick/app.h.gch
$(UNIT_GROUP): scripts/quick/unit.h.gch

# gcc takes NAME.h.gch for NAME.h, unless its flags differ.
PRECOMPILED = $(patsubst %.gch,-include %,$(filter %.gch,$^))

scripts/quick/%.h.gch: scripts/quick/%.h config.h
	@$(MKDIR_P) $(@D)
	$(AM_V_GEN)$(COMPILE) -x c-header -c -o $@ $<
CLEANFILES += scripts/quick/*.gch
endif
