# What a pod's spec must be like beside its containers, and what of it may change.
- rule: a pod has a container
  of: pod
  set: {/spec/containers: []}
  says: 'spec.containers: Required value'
- rule: an active deadline is positive
  of: pod
  set: {/spec/activeDeadlineSeconds: 0}
  says: 'spec.activeDeadlineSeconds: Invalid value: 0: must be between 1 and 2147483647, inclusive'
- rule: a host name is a label
  of: pod
  set: {/spec/hostname: a.b}
  says: 'spec.hostname: Invalid value: "a.b": {label}'
- rule: a pod's subdomain is a label
  of: pod
  set: {/spec/subdomain: a.b}
  says: 'spec.subdomain: Invalid value: "a.b": {label}'
- rule: a node's name is a subdomain
  of: pod
  set: {/spec/nodeName: A}
  says: 'spec.nodeName: Invalid value: "A": {subdomain}'
- rule: an operating system is linux or windows
  of: pod
  set: {/spec/os: {name: plan9}}
  says: 'spec.os.name: Unsupported value: "plan9": supported values: "linux", "windows"'
- rule: a host alias has an address
  of: pod
  set: {/spec/hostAliases: [{ip: here, hostnames: [a]}]}
  says: 'spec.hostAliases[0].ip: Invalid value: "here": {ip}'
- rule: a host alias has names that are subdomains
  of: pod
  set: {/spec/hostAliases: [{ip: 10.0.0.1, hostnames: [a_b]}]}
  says: 'spec.hostAliases[0].hostnames: Invalid value: "a_b": {subdomain}'
- rule: a pod with its own DNS names a server
  of: pod
  set: {/spec/dnsPolicy: None}
  says: >-
    spec.dnsConfig.nameservers: Required value: must provide at least one DNS nameserver when `dnsPolicy` is
    None
- rule: a name server is an address
  of: pod
  set: {/spec/dnsConfig: {nameservers: [here]}}
  says: 'spec.dnsConfig.nameservers[0]: Invalid value: "here": {ip}'
- rule: there are at most three name servers
  of: pod
  set: {/spec/dnsConfig: {nameservers: [10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4]}}
  says: >-
    spec.dnsConfig.nameservers: Invalid value: ["10.0.0.1","10.0.0.2","10.0.0.3","10.0.0.4"]: must not have
    more than 3 nameservers
- rule: a DNS option has a name
  of: pod
  set: {/spec/dnsConfig: {options: [{value: a}]}}
  says: 'spec.dnsConfig.options[0]: Required value: must not be empty'
- rule: a readiness gate's condition is a qualified name
  of: pod
  set: {/spec/readinessGates: [{conditionType: a b}]}
  says: 'spec.readinessGates[0].conditionType: Invalid value: "a b": {namepart}'
# security of the whole pod
- rule: a pod's user is a number of a user
  of: pod
  set: {/spec/securityContext: {runAsUser: -1}}
  says: 'spec.securityContext.runAsUser: Invalid value: -1: {id}'
- rule: a pod's volumes' group is a number of a group
  of: pod
  set: {/spec/securityContext: {fsGroup: -1}}
  says: 'spec.securityContext.fsGroup: Invalid value: -1: {id}'
- rule: a pod's further groups are numbers of groups
  of: pod
  set: {/spec/securityContext: {supplementalGroups: [1, -1]}}
  says: 'spec.securityContext.supplementalGroups[1]: Invalid value: -1: {id}'
- rule: a pod's local seccomp profile is named
  of: pod
  set: {/spec/securityContext: {seccompProfile: {type: Localhost}}}
  says: >-
    spec.securityContext.seccompProfile.localhostProfile: Required value: must be set when seccomp type is
    Localhost
- rule: a sysctl has a name
  of: pod
  set: {/spec/securityContext: {sysctls: [{name: "", value: a}]}}
  says: 'spec.securityContext.sysctls[0].name: Required value'
- rule: a sysctl is set once
  of: pod
  set: {/spec/securityContext: {sysctls: [{name: a.b, value: a}, {name: a.b, value: a}]}}
  says: 'spec.securityContext.sysctls[1].name: Duplicate value: "a.b"'
# volumes
- rule: a volume has a name
  of: pod
  set: {/spec/volumes: [{name: "", emptyDir: {}}]}
  says: 'spec.volumes[0].name: Required value'
- rule: a volume's name is a label
  of: pod
  set: {/spec/volumes: [{name: A, emptyDir: {}}]}
  says: 'spec.volumes[0].name: Invalid value: "A": {label}'
- rule: no two volumes have one name
  of: pod
  set: {/spec/volumes: [{name: v}, {name: v}]}
  says: 'spec.volumes[1].name: Duplicate value: "v"'
- rule: a volume is of one type
  of: pod
  set: {/spec/volumes: [{name: v, emptyDir: {}, hostPath: {path: /a}}]}
  says: 'spec.volumes[0].hostPath: Forbidden: may not specify more than 1 volume type'
- rule: a volume of the host has a path
  of: pod
  set: {/spec/volumes: [{name: v, hostPath: {path: ""}}]}
  says: 'spec.volumes[0].hostPath.path: Required value'
- rule: a volume of the host does not go upwards
  of: pod
  set: {/spec/volumes: [{name: v, hostPath: {path: /a/../b}}]}
  says: 'spec.volumes[0].hostPath.path: Invalid value: "/a/../b": must not contain ''..'''
- rule: an empty directory's limit is not negative
  of: pod
  set: {/spec/volumes: [{name: v, emptyDir: {sizeLimit: "-1"}}]}
  says: >-
    spec.volumes[0].emptyDir.sizeLimit: Forbidden: SizeLimit field must be a valid resource quantity
- rule: a secret's volume names the secret
  of: pod
  set: {/spec/volumes: [{name: v, secret: {}}]}
  says: 'spec.volumes[0].secret.secretName: Required value'
- rule: a config map's volume names the config map
  of: pod
  set: {/spec/volumes: [{name: v, configMap: {}}]}
  says: 'spec.volumes[0].configMap.name: Required value'
- rule: a volume's mode is at most 0777
  of: pod
  set: {/spec/volumes: [{name: v, secret: {secretName: s, defaultMode: 512}}]}
  says: 'spec.volumes[0].secret.defaultMode: Invalid value: 512: {mode}'
- rule: an item of a volume has a key
  of: pod
  set: {/spec/volumes: [{name: v, configMap: {name: c, items: [{key: "", path: a}]}}]}
  says: 'spec.volumes[0].configMap.items[0].key: Required value'
- rule: an item of a volume has a path
  of: pod
  set: {/spec/volumes: [{name: v, configMap: {name: c, items: [{key: a, path: ""}]}}]}
  says: 'spec.volumes[0].configMap.items[0].path: Required value'
- rule: an item's path is relative
  of: pod
  set: {/spec/volumes: [{name: v, secret: {secretName: s, items: [{key: a, path: /a}]}}]}
  says: 'spec.volumes[0].secret.items[0].path: Invalid value: "/a": must be a relative path'
- rule: an item's mode is at most 0777
  of: pod
  set: {/spec/volumes: [{name: v, secret: {secretName: s, items: [{key: a, path: a, mode: 512}]}}]}
  says: 'spec.volumes[0].secret.items[0].mode: Invalid value: 512: {mode}'
- rule: a claim's volume names the claim
  of: pod
  set: {/spec/volumes: [{name: v, persistentVolumeClaim: {claimName: ""}}]}
  says: 'spec.volumes[0].persistentVolumeClaim.claimName: Required value'
- rule: a volume of NFS names the server
  of: pod
  set: {/spec/volumes: [{name: v, nfs: {server: "", path: /a}}]}
  says: 'spec.volumes[0].nfs.server: Required value'
- rule: a volume of NFS has an absolute path
  of: pod
  set: {/spec/volumes: [{name: v, nfs: {server: s, path: a}}]}
  says: 'spec.volumes[0].nfs.path: Invalid value: "a": must be an absolute path'
# placing
- rule: a node selector's key is a qualified name
  of: pod
  set: {/spec/nodeSelector: {a b: c}}
  says: 'spec.nodeSelector: Invalid value: "a b": {namepart}'
- rule: a toleration without a key tolerates all
  of: pod
  set: {/spec/tolerations: [{operator: Equal, effect: NoSchedule}]}
  says: >-
    spec.tolerations[0].operator: Invalid value: "Equal": operator must be Exists when `key` is empty, which
    means "match all values and all keys"
- rule: only NoExecute is tolerated for some time
  of: pod
  set: {/spec/tolerations: [{key: k, operator: Exists, effect: NoSchedule, tolerationSeconds: 5}]}
  says: >-
    spec.tolerations[0].effect: Invalid value: "NoSchedule": effect must be 'NoExecute' when
    `tolerationSeconds` is set
- rule: a toleration's key is a qualified name
  of: pod
  set: {/spec/tolerations: [{key: a b, operator: Exists}]}
  says: 'spec.tolerations[0].key: Invalid value: "a b": {namepart}'
- rule: a toleration's value is a label's
  of: pod
  set: {/spec/tolerations: [{key: a, operator: Equal, value: b c}]}
  says: 'spec.tolerations[0].operator: Invalid value: "b c": {value}'
- rule: required node affinity has a term
  of: pod
  set: {/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms: []}
  says: >-
    spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms: Required
    value: must have at least one node selector term
- rule: a node affinity's In has values
  of: pod
  set:
    /spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms:
    - {matchExpressions: [{key: a, operator: In}]}
  says: >-
    spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values:
    Required value: must be specified when `operator` is 'In' or 'NotIn'
- rule: a node affinity's Exists has no values
  of: pod
  set:
    /spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms:
    - {matchExpressions: [{key: a, operator: Exists, values: [b]}]}
  says: >-
    spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values:
    Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'
- rule: a node affinity's Gt has one value
  of: pod
  set:
    /spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms:
    - {matchExpressions: [{key: a, operator: Gt, values: ["1", "2"]}]}
  says: >-
    spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values:
    Required value: must be specified single value when `operator` is 'Lt' or 'Gt'
- rule: a node affinity's fields are the node's name
  of: pod
  set:
    /spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms:
    - {matchFields: [{key: metadata.uid, operator: In, values: [a]}]}
  says: >-
    spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0].key:
    Invalid value: "metadata.uid": not a valid field selector key
- rule: a preference of nodes weighs 1 to 100
  of: pod
  set:
    /spec/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution:
    - {weight: 0, preference: {matchExpressions: [{key: a, operator: Exists}]}}
  says: >-
    spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight: Invalid value: 0:
    must be in the range 1-100
- rule: a pod affinity has a topology key
  of: pod
  set: {/spec/affinity/podAffinity/requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: ""}]}
  says: >-
    spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey: Required value:
    can not be empty
- rule: a preference of pods weighs 1 to 100
  of: pod
  set:
    /spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution:
    - {weight: 101, podAffinityTerm: {topologyKey: zone}}
  says: >-
    spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].weight: Invalid value:
    101: must be in the range 1-100
- rule: a preference of pods has a topology key
  of: pod
  set:
    /spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution:
    - {weight: 1, podAffinityTerm: {topologyKey: ""}}
  says: >-
    spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm.topologyKey:
    Required value: can not be empty
- rule: spread pods may differ by at least one
  of: pod
  set: {/spec/topologySpreadConstraints: [{maxSkew: 0, topologyKey: z, whenUnsatisfiable: DoNotSchedule}]}
  says: 'spec.topologySpreadConstraints[0].maxSkew: Invalid value: 0: must be greater than zero'
- rule: spread pods have a topology key
  of: pod
  set: {/spec/topologySpreadConstraints: [{maxSkew: 1, topologyKey: "", whenUnsatisfiable: DoNotSchedule}]}
  says: 'spec.topologySpreadConstraints[0].topologyKey: Required value: can not be empty'
- rule: a pod that cannot be spread waits or does not
  of: pod
  set: {/spec/topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: Never}]}
  says: >-
    spec.topologySpreadConstraints[0].whenUnsatisfiable: Unsupported value: "Never": supported values:
    "DoNotSchedule", "ScheduleAnyway"
- rule: the least number of domains is positive
  of: pod
  set:
    /spec/topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule, minDomains: 0}
  says: 'spec.topologySpreadConstraints[0].minDomains: Invalid value: 0: must be greater than zero'
- rule: a least number of domains is for pods that wait
  of: pod
  set:
    /spec/topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: z, whenUnsatisfiable: ScheduleAnyway, minDomains: 2}
  says: >-
    spec.topologySpreadConstraints[0].minDomains: Invalid value: 2: can only use minDomains if
    whenUnsatisfiable=DoNotSchedule, not ScheduleAnyway
- rule: pods are spread over a topology once
  of: pod
  set:
    /spec/topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule}
    - {maxSkew: 2, topologyKey: z, whenUnsatisfiable: DoNotSchedule}
  says: >-
    spec.topologySpreadConstraints[0].{topologyKey, whenUnsatisfiable}: Duplicate value: "{z, DoNotSchedule}"
- rule: a scheduling gate's name is a qualified name
  of: pod
  set: {/spec/schedulingGates: [{name: a b}]}
  says: 'spec.schedulingGates[0].name: Invalid value: "a b": {namepart}'
- rule: a scheduling gate stands once
  of: pod
  set: {/spec/schedulingGates: [{name: a}, {name: a}]}
  says: 'spec.schedulingGates[1]: Duplicate value: "a"'
- rule: a gated pod has no node
  of: pod
  set: {/spec/schedulingGates: [{name: a}], /spec/nodeName: node-1}
  says: 'spec.nodeName: Forbidden: cannot be set until all schedulingGates have been cleared'
# what may change
- rule: a pod's containers are those it was made with
  of: pod
  then: {/spec/containers/1: {name: b, image: x}}
  says: 'spec.containers: Forbidden: pod updates may not add or remove containers'
- rule: a pod's active deadline may become shorter, not longer
  of: pod
  set: {/spec/activeDeadlineSeconds: 5}
  then: {/spec/activeDeadlineSeconds: 9}
  says: 'spec.activeDeadlineSeconds: Invalid value: 9: must be less than or equal to previous value'
- rule: a pod's active deadline stays
  of: pod
  set: {/spec/activeDeadlineSeconds: 5}
  then: {/spec/activeDeadlineSeconds: null}
  says: >-
    spec.activeDeadlineSeconds: Invalid value: null: must not update from a positive integer to nil value
- rule: a pod gets no new scheduling gate
  of: pod
  then: {/spec/schedulingGates: [{name: a}]}
  says: >-
    spec.schedulingGates: Forbidden: only deletion is allowed, but found new scheduling gate 'a'
# sysctls
- rule: a sysctl's name ends like a word
  of: pod
  set: {/spec/securityContext: {sysctls: [{name: foo-, value: a}, {name: kernel/shm_max, value: a}, {name: bar.., value: a}]}}
  says:
  - 'spec.securityContext.sysctls[0].name: Invalid value: "foo-": {sysctl}'
  - 'spec.securityContext.sysctls[2].name: Invalid value: "bar..": {sysctl}'
# what the parts of a pod may change
- rule: a pod begins without ephemeral containers
  of: pod
  set: {/spec/ephemeralContainers: [{name: e, image: busybox}]}
  says: 'spec.ephemeralContainers: Forbidden: cannot be set on create'
- rule: an ephemeral container reserves nothing
  of: pod
  in: ephemeralcontainers
  then: {/spec/ephemeralContainers: [{name: e, image: busybox, ports: [{containerPort: 80}]}]}
  says: 'spec.ephemeralContainers[0].ports: Forbidden: cannot be set for an Ephemeral Container'
- rule: an ephemeral container looks at one that is there
  of: pod
  in: ephemeralcontainers
  then: {/spec/ephemeralContainers: [{name: e, image: busybox, targetContainerName: other}]}
  says: 'spec.ephemeralContainers[0].targetContainerName: Not found: "other"'
- rule: an ephemeral container stays what it is
  of: pod
  in: ephemeralcontainers
  meanwhile: {/spec/ephemeralContainers: [{name: e, image: busybox}]}
  then: {/spec/ephemeralContainers/0/image: alpine}
  says: 'spec.ephemeralContainers: Forbidden: existing ephemeral containers "e" may not be changed'
- rule: an ephemeral container stays
  of: pod
  in: ephemeralcontainers
  meanwhile: {/spec/ephemeralContainers: [{name: e, image: busybox}]}
  then: {/spec/ephemeralContainers: []}
  says: 'spec.ephemeralContainers: Forbidden: existing ephemeral containers "e" may not be removed'
- rule: a resized container asks for no more than its limit
  of: pod
  set: {/spec/containers/0/resources: {requests: {cpu: 100m}, limits: {cpu: 200m}}}
  in: resize
  then: {/spec/containers/0/resources/requests/cpu: 300m}
  says: 'spec.containers[0].resources.requests: Invalid value: "300m": must be less than or equal to cpu limit of 200m'
- rule: a resized pod stays in its class
  of: pod
  set: {/spec/containers/0/resources: {requests: {cpu: 100m}, limits: {cpu: 200m}}}
  in: resize
  then: {/spec/containers/0/resources/requests: {cpu: 200m, memory: 1Gi}, /spec/containers/0/resources/limits/memory: 1Gi}
  says: 'spec: Invalid value: "Guaranteed": Pod QOS Class may not change as a result of resizing'
- rule: a resized container keeps what it asks for by name
  of: pod
  set: {/spec/containers/0/resources: {requests: {cpu: 100m, memory: 1Gi}}}
  in: resize
  then: {/spec/containers/0/resources/requests: {cpu: 100m}}
  says: 'spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed'
- rule: only cpu and memory are resized
  of: pod
  set: {/spec/containers/0/resources: {requests: {cpu: 100m, ephemeral-storage: 1Gi}}}
  in: resize
  then: {/spec/containers/0/resources/requests/ephemeral-storage: 2Gi}
  says: 'spec: Forbidden: only cpu and memory resources are mutable'
- rule: restart rules need a policy of the container
  of: pod
  set: {/spec/containers/0/restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [1]}}]}
  says: 'spec.containers[0].restartPolicy: Required value: must specify restartPolicy when restart rules are used'
- rule: a restart rule names exit codes
  of: pod
  set: {/spec/containers/0/restartPolicy: Never, /spec/containers/0/restartPolicyRules: [{action: Restart}]}
  says: 'spec.containers[0].restartPolicyRules[0].exitCodes: Required value: must be specified'
- rule: a resize policy is for cpu or memory
  of: pod
  set: {/spec/containers/0/resizePolicy: [{resourceName: disk, restartPolicy: NotRequired}]}
  says: 'spec.containers[0].resizePolicy[0].resourceName: Unsupported value: "disk": supported values: "cpu", "memory"'
- rule: huge pages are whole
  of: pod
  set: {/spec/containers/0/resources: {limits: {memory: 1Gi, hugepages-2Mi: 3Mi}}}
  says: 'spec.containers[0].resources.limits[hugepages-2Mi]: Invalid value: "3Mi": 3Mi is not positive integer multiple of hugepages-2Mi'
- rule: huge pages come with cpu or memory
  of: pod
  set: {/spec/containers/0/resources: {limits: {hugepages-2Mi: 2Mi}}}
  says: 'spec.containers[0].resources: Forbidden: HugePages require cpu or memory'
- rule: a pod asks for no less than its containers
  of: pod
  set: {/spec/containers/0/resources: {requests: {cpu: 200m}}, /spec/resources: {requests: {cpu: 100m}}}
  says: 'spec.resources.requests[cpu]: Invalid value: "100m": must be greater than or equal to aggregate container requests of 200m'
- rule: a pod with users of its own shares no processes with the node
  of: pod
  set: {/spec/hostUsers: false, /spec/hostPID: true}
  says: 'spec.hostPID: Forbidden: when `hostUsers` is false'
- rule: an image volume names its image
  of: pod
  set: {/spec/volumes: [{name: v, image: {}}]}
  says: 'spec.volumes[0].image.reference: Required value'
- rule: a pod is nominated for a node
  of: pod
  in: status
  then: {/status/nominatedNodeName: A_B}
  says: 'status.nominatedNodeName: Invalid value: "A_B": {subdomain}'
- rule: a container of a pod that never restarts ends once
  of: pod
  set: {/spec/restartPolicy: Never}
  in: status
  meanwhile: {/status/containerStatuses: [{name: main, state: {terminated: {exitCode: 1}}}]}
  then: {/status/containerStatuses/0/state: {running: {}}}
  says: 'status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state'
- rule: a container that has done its work does not run again
  of: pod
  set: {/spec/restartPolicy: OnFailure}
  in: status
  meanwhile: {/status/containerStatuses: [{name: main, state: {terminated: {exitCode: 0}}}]}
  then: {/status/containerStatuses/0/state: {running: {}}}
  says: 'status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state'
- rule: a container that failed may run again
  of: pod
  set: {/spec/restartPolicy: OnFailure}
  in: status
  meanwhile: {/status/containerStatuses: [{name: main, state: {terminated: {exitCode: 1}}}]}
  then: {/status/containerStatuses/0/state: {running: {}}}
- rule: a container that always restarts may run again
  of: pod
  set: {/spec/restartPolicy: Always}
  in: status
  meanwhile: {/status/containerStatuses: [{name: main, state: {terminated: {exitCode: 0}}}]}
  then: {/status/containerStatuses/0/state: {running: {}}}
- rule: an init container that has done its work does not run again
  of: pod
  set: {/spec/restartPolicy: OnFailure, /spec/initContainers: [{name: first, image: x}]}
  in: status
  meanwhile: {/status/initContainerStatuses: [{name: first, state: {terminated: {exitCode: 0}}}]}
  then: {/status/initContainerStatuses/0/state: {running: {}}}
  says: 'status.initContainerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state'
- rule: a sidecar may run again in a pod that never restarts
  of: pod
  set: {/spec/restartPolicy: Never, /spec/initContainers: [{name: first, image: x, restartPolicy: Always}]}
  in: status
  meanwhile: {/status/initContainerStatuses: [{name: first, state: {terminated: {exitCode: 0}}}]}
  then: {/status/initContainerStatuses/0/state: {running: {}}}
- rule: an ephemeral container ends once
  of: pod
  in: status
  meanwhile: {/status/ephemeralContainerStatuses: [{name: e, state: {terminated: {exitCode: 1}}}]}
  then: {/status/ephemeralContainerStatuses/0/state: {waiting: {}}}
  says: >-
    status.ephemeralContainerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state
