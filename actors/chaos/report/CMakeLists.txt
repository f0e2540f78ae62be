troupe_module(chaos_report SOURCES words.cpp text.cpp data.cpp chart.cpp html.cpp USES chaos_model)
