"""What cluster tests import. Their fixtures are in tests/conftest.py."""
from cluster import ROOT, TROUPE, Cluster, Failed, allowed, expect, until, within

from .client import APPLY, JSON, JSON_PATCH, MERGE, PROTOBUF, STRATEGIC, YAML, Answer, Client
from .users import Users

__all__ = ["APPLY", "JSON", "JSON_PATCH", "MERGE", "PROTOBUF", "ROOT", "STRATEGIC", "TROUPE", "YAML", "Answer",
           "Client", "Cluster", "Failed", "Users", "allowed", "expect", "until", "within"]
