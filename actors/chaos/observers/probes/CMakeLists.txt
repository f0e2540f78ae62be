troupe_module(chaos_probes SOURCES aim.cpp cause.cpp tally.cpp observer.cpp USES chaos_mirror)
