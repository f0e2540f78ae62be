# Configuration, storage, limits, roles and what the cluster itself is made of.
- rule: a config map's keys are config keys
  of: config map
  set: {/data: {a b: c}}
  says: 'data[a b]: Invalid value: "a b": {key}'
- rule: a config map's key is not in both maps
  of: config map
  set: {/binaryData: {a: YQ==}}
  says: 'binaryData[a]: Invalid value: "a": duplicate of key present in data'
- rule: a config map's key does not begin with two dots
  of: config map
  set: {/data: {..a: c}}
  says: 'data[..a]: Invalid value: "..a": must not start with ''..'''
- rule: an immutable config map's data stays
  of: config map
  set: {/immutable: true}
  then: {/data/a: c}
  says: 'data: Forbidden: field is immutable when `immutable` is set'
- rule: an immutable config map stays immutable
  of: config map
  set: {/immutable: true}
  then: {/immutable: null}
  says: 'immutable: Forbidden: field is immutable when `immutable` is set'
- rule: a secret's keys are config keys
  of: secret
  set: {/data: {a b: YQ==}}
  says: 'data[a b]: Invalid value: "a b": {key}'
- rule: a secret's type stays
  of: secret
  set: {/type: example.com/a}
  then: {/type: example.com/b}
  says: 'type: Invalid value: "example.com/b": {fixed}'
- rule: a TLS secret has a certificate and a key
  of: secret
  set: {/type: kubernetes.io/tls}
  says: ['data[tls.crt]: Required value', 'data[tls.key]: Required value']
- rule: a registry's secret has its configuration
  of: secret
  set: {/type: kubernetes.io/dockerconfigjson}
  says: 'data[.dockerconfigjson]: Required value'
- rule: an SSH secret has a private key
  of: secret
  set: {/type: kubernetes.io/ssh-auth}
  says: 'data[ssh-privatekey]: Required value'
- rule: a basic secret has a user or a password
  of: secret
  set: {/type: kubernetes.io/basic-auth}
  says: ['data[username]: Required value', 'data[password]: Required value']
- rule: an immutable secret's data stays
  of: secret
  set: {/immutable: true, /data: {a: YQ==}}
  then: {/data/a: Yg==}
  says: 'data: Forbidden: field is immutable when `immutable` is set'
- rule: a node's taint has a key
  of: node
  set: {/spec/taints: [{key: "", effect: NoSchedule}]}
  says: 'spec.taints[0].key: Required value'
- rule: a node's taint has a label's value
  of: node
  set: {/spec/taints: [{key: a, value: b c, effect: NoSchedule}]}
  says: 'spec.taints[0].value: Invalid value: "b c": {value}'
- rule: a node's provider stays
  of: node
  set: {/spec/providerID: a}
  then: {/spec/providerID: b}
  says: >-
    spec.providerID: Forbidden: node updates may not change providerID except from "" to valid
- rule: a lease lasts
  of: lease
  set: {/spec/leaseDurationSeconds: 0}
  says: 'spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0'
- rule: a lease's transitions are not negative
  of: lease
  set: {/spec/leaseTransitions: -1}
  says: 'spec.leaseTransitions: Invalid value: -1: {least0}'
- rule: a user's priority is at most a billion
  of: priority class
  set: {/value: 1000000001}
  says: 'value: Forbidden: maximum allowed value of a user defined priority is 1000000000'
- rule: priorities of the system are Kubernetes'
  of: priority class
  set: {/metadata/name: system-mine}
  says: >-
    metadata.name: Forbidden: priority class names with 'system-' prefix are reserved for system use only
- rule: a priority stays
  of: priority class
  then: {/value: 6}
  says: 'value: Forbidden: may not be changed in an update.'
- rule: a priority class goes before others or does not
  of: priority class
  set: {/preemptionPolicy: Sometimes}
  says: >-
    preemptionPolicy: Unsupported value: "Sometimes": supported values: "Never", "PreemptLowerPriority"
- rule: a quota's resource is one that is counted
  of: quota
  set: {/spec/hard: {gpus: "1"}}
  says: 'spec.hard[gpus]: Invalid value: "gpus": must be a standard resource for quota'
- rule: a quota is not negative
  of: quota
  set: {/spec/hard: {pods: "-1"}}
  says: 'spec.hard[pods]: Invalid value: "-1": {least0}'
- rule: objects are counted in whole numbers
  of: quota
  set: {/spec/hard: {pods: 500m}}
  says: 'spec.hard[pods]: Invalid value: "500m": must be an integer'
- rule: a limit range is of a type once
  of: limits
  set: {/spec/limits/1: {type: Container, min: {cpu: "0"}}}
  says: 'spec.limits[1].type: Duplicate value: "Container"'
- rule: a limit of pods has no defaults
  of: limits
  set: {/spec/limits: [{type: Pod, default: {cpu: "1"}}]}
  says: 'spec.limits[0].default: Forbidden: may not be specified when `type` is ''Pod'''
- rule: a limit's least is not above its most
  of: limits
  set: {/spec/limits: [{type: Pod, min: {cpu: "2"}, max: {cpu: "1"}}]}
  says: 'spec.limits[0].min[cpu]: Invalid value: "2": min value 2 is greater than max value 1'
# storage
- rule: a claim has an access mode
  of: claim
  set: {/spec/accessModes: []}
  says: 'spec.accessModes: Required value: at least 1 access mode is required'
- rule: an access mode is one of four
  of: claim
  set: {/spec/accessModes: [ReadOften]}
  says: >-
    spec.accessModes[0]: Unsupported value: "ReadOften": supported values: "ReadOnlyMany", "ReadWriteMany",
    "ReadWriteOnce", "ReadWriteOncePod"
- rule: a claim for one pod is for nobody else
  of: claim
  set: {/spec/accessModes: [ReadWriteOnce, ReadWriteOncePod]}
  says: 'spec.accessModes: Forbidden: may not use ReadWriteOncePod with other access modes'
- rule: a claim asks for storage
  of: claim
  set: {/spec/resources: {}}
  says: 'spec.resources[storage]: Required value'
- rule: a claim asks for more than nothing
  of: claim
  set: {/spec/resources/requests/storage: "0"}
  says: 'spec.resources[storage]: Invalid value: "0": must be greater than zero'
- rule: a claim's volume is a file system or a block device
  of: claim
  set: {/spec/volumeMode: Tape}
  says: 'spec.volumeMode: Unsupported value: "Tape": supported values: "Block", "Filesystem"'
- rule: a volume has an access mode
  of: volume
  set: {/spec/accessModes: []}
  says: 'spec.accessModes: Required value'
- rule: a volume has a capacity
  of: volume
  set: {/spec/capacity: {}}
  says: 'spec.capacity: Required value'
- rule: a persistent volume is of one type
  of: volume
  set: {/spec/hostPath: null}
  says: 'spec: Required value: must specify a volume type'
- rule: what happens to a volume afterwards is one of three
  of: volume
  set: {/spec/persistentVolumeReclaimPolicy: Keep}
  says: >-
    spec.persistentVolumeReclaimPolicy: Unsupported value: "Keep": supported values: "Delete", "Recycle", "Retain"
- rule: a storage class has a provisioner
  of: storage class
  set: {/provisioner: ""}
  says: 'provisioner: Required value'
- rule: a storage class's volumes are not recycled
  of: storage class
  set: {/reclaimPolicy: Recycle}
  says: 'reclaimPolicy: Unsupported value: "Recycle": supported values: "Delete", "Retain"'
- rule: a storage class's provisioner stays
  of: storage class
  then: {/provisioner: example.com/tape}
  says: 'provisioner: Forbidden: updates to provisioner are forbidden.'
- rule: a storage class's parameters stay
  of: storage class
  then: {/parameters: {a: b}}
  says: 'parameters: Forbidden: updates to parameters are forbidden.'
- rule: a storage class binds as it did
  of: storage class
  then: {/volumeBindingMode: WaitForFirstConsumer}
  says: 'volumeBindingMode: Invalid value: "WaitForFirstConsumer": {fixed}'
# roles
- rule: a rule has verbs
  of: role
  set: {/rules/0/verbs: []}
  says: 'rules[0].verbs: Required value: verbs must contain at least one value'
- rule: a rule about resources has groups
  of: role
  set: {/rules/0/apiGroups: []}
  says: 'rules[0].apiGroups: Required value: resource rules must supply at least one api group'
- rule: a rule about resources has resources
  of: cluster role
  set: {/rules/0/resources: []}
  says: 'rules[0].resources: Required value: resource rules must supply at least one resource'
- rule: a role of a namespace has no paths
  of: role
  set: {/rules: [{nonResourceURLs: [/healthz], verbs: [get]}]}
  says: >-
    rules[0].nonResourceURLs: Invalid value: ["/healthz"]: namespaced rules cannot apply to non-resource URLs
- rule: a rule is about resources or about paths
  of: cluster role
  set: {/rules/0/nonResourceURLs: [/healthz]}
  says: >-
    rules[0].nonResourceURLs: Invalid value: ["/healthz"]: rules cannot apply to both regular resources and
    non-resource URLs
- rule: a binding names a role
  of: role binding
  set: {/roleRef/name: ""}
  says: 'roleRef.name: Required value'
- rule: a binding's role is a Role or a ClusterRole
  of: role binding
  set: {/roleRef/kind: Group}
  says: 'roleRef.kind: Unsupported value: "Group": supported values: "ClusterRole", "Role"'
- rule: a binding of the cluster has a role of the cluster
  of: cluster role binding
  set: {/roleRef/kind: Role}
  says: 'roleRef.kind: Unsupported value: "Role": supported values: "ClusterRole"'
- rule: a binding's role is of RBAC's group
  of: role binding
  set: {/roleRef/apiGroup: example.com}
  says: >-
    roleRef.apiGroup: Unsupported value: "example.com": supported values: "rbac.authorization.k8s.io"
- rule: a subject is an account, a user or a group
  of: role binding
  set: {/subjects: [{kind: Robot, name: r}]}
  says: >-
    subjects[0].kind: Unsupported value: "Robot": supported values: "ServiceAccount", "User", "Group"
- rule: a subject has a name
  of: role binding
  set: {/subjects: [{kind: User, name: ""}]}
  says: 'subjects[0].name: Required value'
- rule: an account has a namespace
  of: cluster role binding
  set: {/subjects: [{kind: ServiceAccount, name: a}]}
  says: 'subjects[0].namespace: Required value'
# fairness
- rule: a flow schema's precedence is positive
  of: flow schema
  set: {/spec/matchingPrecedence: -1}
  says: 'spec.matchingPrecedence: Invalid value: -1: must be a positive value'
- rule: a flow schema's precedence is at most 10000
  of: flow schema
  set: {/spec/matchingPrecedence: 10001}
  says: 'spec.matchingPrecedence: Invalid value: 10001: must not be greater than 10000'
- rule: the first precedence is exempt's
  of: flow schema
  set: {/spec/matchingPrecedence: 1}
  says: >-
    spec.matchingPrecedence: Invalid value: 1: only the schema named 'exempt' may have matchingPrecedence 1
- rule: a flow schema names a priority level
  of: flow schema
  set: {/spec/priorityLevelConfiguration/name: ""}
  says: 'spec.priorityLevelConfiguration.name: Required value: must reference a priority level'
- rule: a flow schema's rule has subjects
  of: flow schema
  set: {/spec/rules/0/subjects: []}
  says: 'spec.rules[0].subjects: Required value: subjects must contain at least one value'
- rule: a flow schema's rule is about something
  of: flow schema
  set: {/spec/rules/0/resourceRules: null}
  says: >-
    spec.rules[0]: Required value: at least one of resourceRules and nonResourceRules has to be non-empty
- rule: a flow schema's rule has namespaces
  of: flow schema
  set: {/spec/rules/0/resourceRules/0/namespaces: null}
  says: >-
    spec.rules[0].resourceRules[0].namespaces: Required value: resource rules that are not cluster scoped must
    supply at least one namespace
- rule: all verbs are all verbs
  of: flow schema
  set: {/spec/rules/0/resourceRules/0/verbs: ["*", get]}
  says: >-
    spec.rules[0].resourceRules[0].verbs: Invalid value: ["*","get"]: if '*' is present, must not specify other verbs
- rule: a user of a flow schema is named
  of: flow schema
  set: {/spec/rules/0/subjects: [{kind: User}]}
  says: >-
    spec.rules[0].subjects[0].user: Required value: user is required when subject kind is 'User'
- rule: a priority level is limited or exempt
  of: priority level
  set: {/spec/type: Free}
  says: 'spec.type: Unsupported value: "Free": supported values: "Exempt", "Limited"'
- rule: a limited priority level says how
  of: priority level
  set: {/spec/limited: null}
  says: 'spec.limited: Required value: must not be empty when type is Limited'
- rule: an exempt priority level has no limits
  of: priority level
  set: {/spec/type: Exempt}
  says: 'spec.limited: Forbidden: must be nil if the type is not Limited'
- rule: a priority level's shares are not negative
  of: priority level
  set: {/spec/limited/nominalConcurrencyShares: -1}
  says: >-
    spec.limited.nominalConcurrencyShares: Invalid value: -1: must be a non-negative integer
- rule: a priority level lends at most all
  of: priority level
  set: {/spec/limited/lendablePercent: 101}
  says: 'spec.limited.lendablePercent: Invalid value: 101: must be between 0 and 100, inclusive'
- rule: a priority level that queues has queues
  of: priority level
  set: {/spec/limited/limitResponse: {type: Queue}}
  says: >-
    spec.limited.limitResponse.queuing: Required value: must not be empty if limited.limitResponse.type is Limited
- rule: a priority level that rejects has no queues
  of: priority level
  set: {/spec/limited/limitResponse: {type: Reject, queuing: {queues: 1, handSize: 1, queueLengthLimit: 1}}}
  says: >-
    spec.limited.limitResponse.queuing: Forbidden: must be nil if limited.limitResponse.type is not Limited
- rule: a hand of queues is not larger than all
  of: priority level
  set: {/spec/limited/limitResponse: {type: Queue, queuing: {queues: 2, handSize: 3, queueLengthLimit: 1}}}
  says: >-
    spec.limited.limitResponse.queuing.handSize: Invalid value: 3: should not be greater than queues (2)
# events
- rule: an event with a time names who reports it
  of: event
  set: {/reportingController: null, /reportingInstance: null, /action: null, /reason: null}
  says:
  - 'reportingController: Required value'
  - 'reportingInstance: Required value'
  - 'action: Required value'
  - 'reason: Required value'
- rule: an event's words are short
  of: event
  set: {/action: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}
  says: 'action: Invalid value: "": can have at most 128 characters'
- rule: an event is normal or a warning
  of: event
  set: {/type: Other}
  says: 'type: Invalid value: "": has invalid value: Other'
- rule: an event of the new group has a time
  of: event
  set: {/eventTime: null}
  says: 'eventTime: Required value'
- rule: an event of the new group has no fields of the old
  of: event
  set: {/deprecatedCount: 3}
  says: 'count: Invalid value: "": needs to be unset'
- rule: an event's note does not change
  of: event
  then: {/note: other}
  says: 'message: Invalid value: "other": {fixed}'
- rule: an event may become a series
  of: event
  then: {/series: {count: 2, lastObservedTime: "2026-01-01T00:00:01.000000Z"}}
- rule: an event's series has counted at least two
  of: event
  then: {/series: {count: 1, lastObservedTime: "2026-01-01T00:00:01.000000Z"}}
  says: 'series.count: Invalid value: "": should be at least 2'
- rule: what typed clients send empty is no change of an event
  of: event
  then: {/deprecatedSource: {}, /deprecatedCount: 0}
- rule: the old form's message may change
  of: old event
  then: {/message: other}
- rule: an event without a time is in its object's namespace
  of: old event
  set: {/involvedObject/namespace: other}
  says: 'involvedObject.namespace: Invalid value: "other": does not match event.namespace'
# bindings
- rule: a cluster role binding says in which namespace an account is
  of: cluster role binding
  set: {/subjects: [{kind: ServiceAccount, name: robot}]}
  says: 'subjects[0].namespace: Required value'
- rule: an account without a namespace is of the role binding's own
  of: role binding
  set: {/subjects: [{kind: ServiceAccount, name: robot}]}
- rule: a priority level may have ten million queues
  of: priority level
  set: {/spec/limited/limitResponse: {type: Queue, queuing: {queues: 10000000, handSize: 2, queueLengthLimit: 2147483647}}}
- rule: a priority level has no more queues than that
  of: priority level
  set: {/spec/limited/limitResponse: {type: Queue, queuing: {queues: 10000001, handSize: 1}}}
  says: 'spec.limited.limitResponse.queuing.queues: Invalid value: 10000001: must not be greater than 10000000'
- rule: a hand may take 60 bits
  of: priority level
  set: {/spec/limited/limitResponse: {type: Queue, queuing: {queues: 1024, handSize: 6}}}
- rule: a hand takes no more than 60 bits
  of: priority level
  set: {/spec/limited/limitResponse: {type: Queue, queuing: {queues: 1025, handSize: 6}}}
  says: >-
    spec.limited.limitResponse.queuing.handSize: Invalid value: 6: required entropy bits of deckSize 1025
    and handSize 6 should not be greater than 60
- rule: an exempt level's shares are numbers like any level's
  of: priority level
  set: {/spec: {type: Exempt, exempt: {nominalConcurrencyShares: -1, lendablePercent: 101}}}
  says:
  - 'spec.exempt.nominalConcurrencyShares: Invalid value: -1: must be a non-negative integer'
  - 'spec.exempt.lendablePercent: Invalid value: 101: must be between 0 and 100, inclusive'
- rule: a runtime class's overhead is not negative
  of: runtime class
  set: {/overhead: {podFixed: {cpu: "-1000"}}}
  says: 'overhead.podFixed[cpu]: Invalid value: "-1k": must be greater than or equal to 0'
- rule: a runtime class's overhead has whole devices
  of: runtime class
  set: {/overhead: {podFixed: {example.com/gpu: 500m}}}
  says: 'overhead.podFixed[example.com/gpu]: Invalid value: "500m": must be an integer'
- rule: a template's overhead and pod-level resources are not negative
  of: deployment
  set: {/spec/template/spec/overhead: {cpu: "-1"}, /spec/template/spec/resources: {requests: {cpu: "-1"}}}
  says:
  - 'spec.template.spec.resources.requests[cpu]: Invalid value: "-1": must be greater than or equal to 0'
  - 'spec.template.spec.overhead[cpu]: Invalid value: "-1": must be greater than or equal to 0'
