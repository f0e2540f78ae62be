# One valid object of each kind, by the kind's name. "dry-a" in a name becomes "dry-b" for an object that is not stored.
# `status` is not created: it is what a write to /status changes. A kind without one here gets a condition.
parts:
  - &container {name: c, image: "hello:1", resources: {requests: {cpu: 100m}}}
  - &selector {matchLabels: {app: a}}
  - &template {metadata: {labels: {app: a}}, spec: {containers: [*container]}}
  - &once {metadata: {labels: {app: a}}, spec: {restartPolicy: Never, containers: [*container]}}
  - &workload {spec: {selector: *selector, template: *template}, status: {replicas: 7}}
  - &rule {apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [nothings]}
  - &hooks {webhooks: [{name: a.example.com, sideEffects: None, admissionReviewVersions: [v1], rules: [*rule],
                        clientConfig: {service: {namespace: default, name: none}}}]}
  - &bound {roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}}
  - &balanced {loadBalancer: {ingress: [{ip: 192.0.2.8}]}}
  - &access {resourceAttributes: {verb: get, resource: pods, namespace: dry}}
  - &request "\
    LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIRk1HNENBUUF3RERFS01BZ0dBMVVFQXd3QllU\
    QlpNQk1HQnlxR1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQQpCQXcyTzZXOWVTdmF2eWlYWDJrRHJ4SmJ3R3lFMk9k\
    NndtdWZQUU16Z1hTeGVEMzF0TFBWTktqRXZ3eG5HSDFwClBkQmJobGNuNTZaYVJhV2FxLzlSQXVhZ0FEQUtCZ2dx\
    aGtqT1BRUURBZ05IQURCRUFpQTBYb005MlJsM0JRaG8KcEZQOVl2WHhiempWeTVSeWZUTzUzUnNpdjJJTy9BSWdH\
    eWVzZlUyYXcwZklXVnRKNnpTcGozQmhGQTZwS2VCaQo0Tm1tYWQxU0MvMD0KLS0tLS1FTkQgQ0VSVElGSUNBVEUg\
    UkVRVUVTVC0tLS0tCg=="
kinds:
  APIService:
    metadata: {name: v1.dry-a.example.org}
    spec: {group: dry-a.example.org, version: v1, groupPriorityMinimum: 100, versionPriority: 10}
  CSIDriver: {spec: {}}
  CSINode: {spec: {drivers: [{name: csi.example.com, nodeID: node}]}}
  CSIStorageCapacity: {storageClassName: slow}
  CertificateSigningRequest:
    spec: {signerName: example.com/signer, usages: [client auth], request: *request}
    status: {conditions: [{type: Failed, status: "True", reason: Dry}]}
  ClusterRole: {}
  ClusterRoleBinding: *bound
  ClusterTrustBundle: {spec: {trustBundle: text}}
  ConfigMap: {data: {a: b}}
  ControllerRevision: {revision: 1, data: {a: b}}
  CronJob:
    spec: {schedule: "@yearly", jobTemplate: {spec: {template: *once}}}
    status: {lastScheduleTime: "2026-01-02T03:04:05Z"}
  CustomResourceDefinition:
    metadata: {name: things.dry-a.example.com}
    spec:
      group: dry-a.example.com
      scope: Namespaced
      names: {plural: things, kind: Thing}
      versions:
        - &version
          name: v1
          served: true
          storage: true
          schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
          subresources: {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}
        - {<<: *version, name: v2, storage: false}
  DaemonSet: {spec: {selector: *selector, template: *template}, status: {numberReady: 7}}
  Deployment: *workload
  DeviceClass: {spec: {}}
  DeviceTaintRule: {spec: {taint: {key: example.com/a, effect: NoSchedule}}}
  EndpointSlice: {addressType: IPv4, endpoints: [{addresses: [10.9.0.2]}]}
  Endpoints: {}
  Event: {involvedObject: {kind: Pod, name: p, namespace: dry}, reason: Why, action: Act, type: Normal,
          eventTime: "2026-01-02T03:04:05.000006Z", reportingComponent: example.com/a, reportingInstance: a}
  FlowSchema: {spec: {priorityLevelConfiguration: {name: catch-all}}}
  HorizontalPodAutoscaler:
    spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}, maxReplicas: 3}
    status: {currentReplicas: 7, desiredReplicas: 7}
  IPAddress: {metadata: {name: 192.0.2.10}, spec: {parentRef: {group: example.com, resource: things, name: t}}}
  Ingress: {spec: {defaultBackend: {service: {name: s, port: {number: 80}}}}, status: *balanced}
  IngressClass: {spec: {controller: example.com/web}}
  InitializerConfiguration: {initializers: [{name: a.example.com}]}
  Job: {spec: {manualSelector: true, selector: *selector, template: *once}, status: {active: 7}}
  Lease: {spec: {holderIdentity: a}}
  LeaseCandidate: {spec: {leaseName: a, binaryVersion: 1.36.0, strategy: OldestEmulationVersion}}
  LimitRange: {spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 1Ti}}]}}
  LocalSubjectAccessReview: {spec: {<<: *access, user: u}}
  MutatingAdmissionPolicy:
    spec: {matchConstraints: {resourceRules: [*rule]}, reinvocationPolicy: Never,
           mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[]"}}]}
  MutatingAdmissionPolicyBinding: {spec: {policyName: none}}
  MutatingWebhookConfiguration: *hooks
  Namespace: {}
  NetworkPolicy: {spec: {podSelector: *selector}}
  Node: {}
  PersistentVolume:
    spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /none}}
    status: {message: dry}
  PersistentVolumeClaim: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
  Pod: {spec: {schedulerName: none, containers: [*container]}}
  PodCertificateRequest:
    spec: {signerName: example.com/signer, podName: p, podUID: u, serviceAccountName: a, serviceAccountUID: u,
           nodeName: node, nodeUID: u, stubPKCS10Request: YQ==}
  PodDisruptionBudget: {spec: {minAvailable: 1, selector: {matchLabels: {guarded: "yes"}}}}
  PodGroup: {spec: {schedulingPolicy: {gang: {minCount: 1}}}}
  PodTemplate: {template: *template}
  PriorityClass: {value: 5}
  PriorityLevelConfiguration: {spec: {type: Limited, limited: {limitResponse: {type: Reject}}}}
  ReplicaSet: *workload
  ReplicationController: {spec: {template: *template}, status: {replicas: 7}}
  ResourceClaim: {spec: {}, status: {reservedFor: [{resource: pods, name: p, uid: u}]}}
  ResourceClaimTemplate: {spec: {spec: {}}}
  ResourcePoolStatusRequest: {spec: {driver: a.example.com}, status: {poolCount: 7}}
  ResourceQuota: # so that creates are charged
    spec: {hard: {pods: "100", services: "100", configmaps: "100", requests.storage: 1Ti}}
    status: {hard: {pods: "7"}}
  ResourceSlice: {spec: {driver: a.example.com, nodeName: node, pool: {name: p, generation: 1, resourceSliceCount: 1}}}
  Role: {}
  RoleBinding: *bound
  RuntimeClass: {handler: runc}
  Secret: {data: {a: YQ==}}
  SelfSubjectAccessReview: {spec: *access}
  SelfSubjectReview: {}
  SelfSubjectRulesReview: {spec: {namespace: dry}}
  Service: {spec: {type: LoadBalancer, ports: [{port: 80}]}, status: *balanced} # takes an address and a node port
  ServiceAccount: {}
  ServiceCIDR: {spec: {cidrs: [10.200.0.0/24]}}
  StatefulSet: *workload
  StorageClass: {provisioner: example.com/disk}
  StorageVersion: {spec: {}, status: {commonEncodingVersion: v1}}
  StorageVersionMigration: {spec: {resource: {group: apps, resource: deployments}}}
  SubjectAccessReview: {spec: {<<: *access, user: u}}
  Thing: {spec: {replicas: 1}}
  TokenReview: {spec: {token: none}}
  ValidatingAdmissionPolicy: {spec: {matchConstraints: {resourceRules: [*rule]}, validations: [{expression: "true"}]}}
  ValidatingAdmissionPolicyBinding: {spec: {policyName: none, validationActions: [Deny]}}
  ValidatingWebhookConfiguration: *hooks
  VolumeAttachment:
    spec: {attacher: csi.example.com, nodeName: node, source: {persistentVolumeName: v}}
    status: {attached: true}
  VolumeAttributesClass: {driverName: csi.example.com, parameters: {iops: "5"}}
  Workload: {spec: {podGroupTemplates: [{name: a, schedulingPolicy: {gang: {minCount: 1}}}]}}
