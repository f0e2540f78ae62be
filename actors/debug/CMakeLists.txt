# Recording an actor, and running a controller again without a cluster.
troupe_module(actors_debug_replay
  SOURCES content.cpp replay/subjects.cpp replay/forms.cpp replay/tape.cpp replay/recorder.cpp replay/player.cpp replay/file.cpp
          replay/report.cpp
  USES actors_controllers_shell)

# Looking at the actors of a running cluster, and holding their messages.
troupe_module(actors_debug
  SOURCES health.cpp holding.cpp order.cpp session.cpp agent.cpp gateway.cpp screen.cpp
  USES actors_debug_replay actors_api_http actors_storage)
