# What is accepted and told about. A row: the object, what is set in it, and all that is said.
- rule: an ordinary pod is taken in silence
  of: pod
  warns: []
- rule: an ordinary headless service is taken in silence
  of: service
  set: {/spec/clusterIP: None}
  warns: []
# where pods may run
- rule: old node labels in a node selector
  of: pod
  set: {/spec/nodeSelector: {beta.kubernetes.io/os: linux}}
  warns: >-
    spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead
- rule: old node labels in a template's affinity
  of: deployment
  set:
    /spec/template/spec/affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: beta.kubernetes.io/arch, operator: Exists}]}]
  warns: >-
    spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].key:
    beta.kubernetes.io/arch is deprecated since v1.14; use "kubernetes.io/arch" instead
- rule: spreading over no pods at all
  of: deployment
  set:
    /spec/template/spec/topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: failure-domain.beta.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  warns:
  - >-
    spec.template.spec.topologySpreadConstraints[0].topologyKey: failure-domain.beta.kubernetes.io/zone is
    deprecated since v1.17; use "topology.kubernetes.io/zone" instead
  - >-
    spec.template.spec.topologySpreadConstraints[0].labelSelector: a null labelSelector results in matching no pod
# containers
- rule: a variable that hides one before it
  of: deployment
  set: {/spec/template/spec/containers/0/env: [{name: A, value: "1"}, {name: A, value: "2"}]}
  warns: >-
    spec.template.spec.containers[0].env[1]: hides previous definition of "A", which may be dropped when using apply
- rule: a variable that adds to one before it is fine
  of: pod
  set: {/spec/containers/0/env: [{name: A, value: "1"}, {name: A, value: "$(A)2"}]}
  warns: []
- rule: one port twice
  of: pod
  set: {/spec/containers/0/ports: [{containerPort: 80}, {containerPort: 80}]}
  warns: 'spec.containers[0].ports[1]: duplicate port definition with spec.containers[0].ports[0]'
- rule: one port for two protocols is fine
  of: pod
  set: {/spec/containers/0/ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}]}
  warns: []
- rule: a port's name in two containers
  of: pod
  set:
    /spec/containers:
    - {name: a, image: i, ports: [{containerPort: 80, name: http}]}
    - {name: b, image: i, ports: [{containerPort: 81, name: http}]}
  warns: >-
    spec.containers[1].ports[0]: duplicate port name "http" with spec.containers[0].ports[0], services and probes
    that select ports by name will use spec.containers[0].ports[0]
- rule: a fraction of a byte
  of: deployment
  set: {/spec/template/spec/containers/0/resources: {limits: {memory: 500m}}}
  warns: >-
    spec.template.spec.containers[0].resources.limits[memory]: fractional byte value "500m" is invalid, must be an integer
# volumes
- rule: a volume of a kind that went
  of: pod
  set: {/spec/volumes: [{name: v, gitRepo: {repository: x}}]}
  warns: 'spec.volumes[0].gitRepo: deprecated in v1.11, and disabled by default in v1.33+'
- rule: two keys in one file
  of: pod
  set:
    /spec/volumes:
    - {name: v, configMap: {name: c, items: [{key: a, path: x}, {key: b, path: x/y}]}}
  warns: 'volume "v" (ConfigMap "c"): overlapping paths: "x/y" with "x"'
- rule: a claim by an old annotation
  of: claim
  set: {/metadata/annotations: {volume.beta.kubernetes.io/storage-class: fast}}
  warns: >-
    metadata.annotations[volume.beta.kubernetes.io/storage-class]: deprecated since v1.8; use "storageClassName"
    attribute instead
# other parts of pods
- rule: a host twice
  of: pod
  set: {/spec/hostAliases: [{ip: 10.0.0.1, hostnames: [a]}, {ip: 10.0.0.1, hostnames: [b]}]}
  warns: 'spec.hostAliases[1].ip: duplicate ip "10.0.0.1"'
- rule: a seccomp profile by annotation
  of: pod
  set: {/metadata/annotations: {seccomp.security.alpha.kubernetes.io/pod: runtime/default}}
  warns: >-
    metadata.annotations[seccomp.security.alpha.kubernetes.io/pod]: non-functional in v1.27+; use the
    "seccompProfile" field instead
- rule: a stateful set that keeps every revision
  of: stateful set
  set: {/spec/revisionHistoryLimit: -1}
  warns: >-
    spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended
# services and what stands around them
- rule: an ingress class by annotation
  of: ingress
  set: {/metadata/annotations: {kubernetes.io/ingress.class: nginx}}
  warns: annotation "kubernetes.io/ingress.class" is deprecated, please use 'spec.ingressClassName' instead
- rule: an external name that nobody asks for
  of: service
  set: {/spec/externalName: example.com}
  warns: spec.externalName is ignored when spec.type is not "ExternalName"
- rule: an address that is written in two ways
  of: service
  set: {/spec/externalIPs: ["2001:DB8::1"]}
  warns:
  - 'spec.externalIPs[0]: IPv6 address "2001:DB8::1" should be in RFC 5952 canonical format ("2001:db8::1")'
  - spec.externalIPs is deprecated and may no longer be implemented in some clusters
- rule: the old name of a traffic distribution
  of: service
  set: {/spec/trafficDistribution: PreferClose}
  warns: 'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"'
- rule: endpoints by name
  of: endpoint slice
  set: {/addressType: FQDN, /endpoints: [{addresses: [db.example.com]}]}
  warns: 'spec.addressType: FQDN endpoints are deprecated'
- rule: an endpoint that is written in two ways
  of: endpoints
  set: {/subsets: [{addresses: [{ip: "2001:DB8::1"}], ports: [{port: 80}]}]}
  warns:
  - v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice
  - 'subsets[0].addresses[0].ip: IPv6 address "2001:DB8::1" should be in RFC 5952 canonical format ("2001:db8::1")'
- rule: a range with the address of a host
  of: network policy
  set: {/spec/ingress: [{from: [{ipBlock: {cidr: 10.1.2.3/24}}]}]}
  warns: >-
    spec.ingress[0].from[0].ipBlock.cidr: CIDR value "10.1.2.3/24" is ambiguous in this context (should be
    "10.1.2.0/24" or "10.1.2.3/32"?)
# other kinds
- rule: a secret for TLS without a certificate
  of: secret
  set: {/type: kubernetes.io/tls, /stringData: {tls.crt: a, tls.key: b}}
  warns: 'tls: failed to find any PEM data in certificate input'
- rule: a quota that grants more requests than limits
  of: quota
  set: {/spec/hard: {cpu: "2", limits.cpu: "1", requests.memory: 1Gi, limits.memory: 1Gi}}
  warns: ResourceQuota cpu (2) should be less than limits.cpu (1)
- rule: a volume of a source that is gone, with options by annotation
  of: volume
  set: {/spec/hostPath: null, /spec/cephfs: {monitors: [a]}, /metadata/annotations: {volume.beta.kubernetes.io/mount-options: ro}}
  warns:
  - 'metadata.annotations[volume.beta.kubernetes.io/mount-options]: deprecated since v1.31; use "mountOptions" attribute instead'
  - 'spec.cephfs: deprecated in v1.28, non-functional in v1.31+'
- rule: a driver whose tokens may be logged
  of: storage driver
  set: {/spec/tokenRequests: [{audience: a}]}
  warns: >-
    spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of
    tokens in volume attributes
- rule: a name that is kept for configurations in files
  of: webhooks
  set: {/metadata/name: a.static.k8s.io}
  warns: >-
    metadata.name: names ending with ".static.k8s.io" are reserved for static manifest-based configurations and cannot be
    managed via the API
# who is told when
- rule: an account is given an old annotation
  of: service account
  then: {/metadata/annotations: {kubernetes.io/enforce-mountable-secrets: "true"}}
  warns: >-
    metadata.annotations[kubernetes.io/enforce-mountable-secrets]: deprecated in v1.32+; prefer separate namespaces to isolate
    access to mounted secrets
- rule: an account keeps an old annotation
  of: service account
  set: {/metadata/annotations: {kubernetes.io/enforce-mountable-secrets: "true"}}
  then: {/metadata/labels: {a: b}}
  warns: []
- rule: a change of a template is looked through
  of: deployment
  then: {/spec/template/spec/nodeSelector: {node-role.kubernetes.io/master: ""}}
  warns: >-
    spec.template.spec.nodeSelector[node-role.kubernetes.io/master]: use "node-role.kubernetes.io/control-plane" instead
- rule: a change of labels says nothing of the template
  of: deployment
  set: {/spec/template/spec/nodeSelector: {node-role.kubernetes.io/master: ""}}
  then: {/metadata/labels: {a: b}}
  warns: []
- rule: an owner that stands twice
  of: config map
  set:
    /metadata/ownerReferences:
    - {apiVersion: v1, kind: Pod, name: p, uid: u-1}
    - {apiVersion: v1, kind: Pod, name: p, uid: u-1}
  warns: >-
    .metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject
    such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: u-1
