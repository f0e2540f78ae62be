troupe_module(chaos_processes SOURCES deaths.cpp leaks.cpp processes.cpp USES chaos_model)
