# Pure code, as the pipeline that it is plugged into.
troupe_module(api_admission
  SOURCES chain.cpp parts.cpp amounts.cpp quota.cpp quota_count.cpp
          always_pull_images.cpp certificate_approval.cpp certificate_signing.cpp
          certificate_subject_restriction.cpp default_ingress_class.cpp default_storage_class.cpp
          default_toleration_seconds.cpp deny_service_external_ips.cpp
          extended_resource_toleration.cpp limit_ranger.cpp namespace_lifecycle.cpp
          node_restriction.cpp persistent_volume_claim_resize.cpp pod_security.cpp
          pod_topology_labels.cpp priority.cpp resource_quota.cpp runtime_class.cpp
          service_account.cpp storage_object_in_use_protection.cpp taint_nodes_by_condition.cpp
  USES api_pipeline api_expressions api_webhooks api_pod_security api_rules api_auth config_api config_codec config_pki store_base
  LINKS nlohmann_json::nlohmann_json)
