troupe_module(chaos_record SOURCES format.cpp publisher.cpp USES chaos_report)
