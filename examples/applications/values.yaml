greeting: Welcome # in every answer of the web tier
migration: "" # SQL that runs before an upgrade; if it fails, nothing is changed
