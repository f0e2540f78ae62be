# Rules of public definitions. Rows: a merge patch of the object `within` it (0: a list of that one entry), and the words
# of the rule that refuses it if one does.
- &route
  file: gateway-api.yaml
  at: /apis/gateway.networking.k8s.io/v1/namespaces/default/httproutes
  object: {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, spec: {}}
  within: [spec, rules, 0, matches, 0, path]
  rows:
    - [{value: /a/b%20c}]
    - [{value: a}, must be an absolute path]
    - [{value: /a//b}, "must not contain '//'"]
    - [{value: /a/./b}, "must not contain '/./'"]
    - [{value: /a/../b}, "must not contain '/../'"]
    - [{value: /a%2fb}, "must not contain '%2f'"]
    - [{value: "/a#b"}, "must not contain '#'"]
    - [{value: /a/..}, "must not end with '/..'"]
    - [{value: /a b}, must only contain valid characters]
    - [{value: a//b, type: RegularExpression}]
- <<: *route
  within: [spec, rules, 0, filters, 0]
  rows:
    - [&redirect {type: RequestRedirect, requestRedirect: {scheme: https}}]
    - [{type: RequestRedirect}, filter.requestRedirect must be specified]
    - [{type: URLRewrite, urlRewrite: {}, requestRedirect: {}}, filter.requestRedirect must be nil]
    - [{type: ExtensionRef}, filter.extensionRef must be specified]
    - [{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath}}}, replaceFullPath must be specified]
    - [&rewrite {type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /b}}}]
    - [{type: CORS, cors: {allowMethods: ["*"]}}]
    - [{type: CORS, cors: {allowMethods: ["*", GET]}}, AllowMethods cannot contain]
    - [{type: RequestMirror, requestMirror: {backendRef: &web {name: web, port: 80}, fraction: {numerator: 100}}}]
    - [{type: RequestMirror, requestMirror: {backendRef: *web, fraction: {numerator: 101}}}, numerator must be less]
    - [{type: RequestMirror, requestMirror: {backendRef: *web, percent: 1, fraction: {numerator: 1}}}, Only one of percent]
- <<: *route
  within: [spec]
  rows:
    - [{rules: [{backendRefs: [{name: web}]}]}, Must have port for Service reference]
    - [{rules: [{backendRefs: [{name: web, kind: Bucket}]}]}]
    - [{rules: [{backendRefs: [*web], filters: [*redirect]}]}, must not be used together with backendRefs]
    - [{rules: [{filters: [*redirect, *redirect]}]}, RequestRedirect filter cannot be repeated]
    - [{rules: [{filters: [*redirect, *rewrite]}]}, but not both]
    - [{rules: [{filters: [*rewrite], matches: [{path: {type: Exact}}]}]}, exactly one PathPrefix match]
    - [{rules: [{timeouts: {request: 1m, backendRequest: 61s}}]}, cannot be longer than request timeout]
    - [{rules: [{timeouts: {request: 0s, backendRequest: 61s}}]}]
    - [{rules: [{name: a}, {name: a}]}, Rule name must be unique]
    - [{rules: [{name: a}, {name: b}, {}]}]
    - [{parentRefs: [{name: g}, {name: g}]}, sectionName or port must be unique]
    - [{parentRefs: [{name: g}, {name: g, port: 80}]}, sectionName or port must be specified]
    - [{parentRefs: [{name: g}, {name: g, namespace: other}]}]
- file: gateway-api.yaml
  at: /apis/gateway.networking.k8s.io/v1/namespaces/default/gateways
  object: {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, spec: {gatewayClassName: c, listeners: [&http {name: a, port: 80, protocol: HTTP}]}}
  within: [spec]
  rows:
    - [{listeners: [*http, {<<: *http, name: b}]}, "Combination of port, protocol and hostname must be unique"]
    - [{listeners: [*http, {<<: *http, name: b, hostname: example.com}]}]
    - [{listeners: [*http, {<<: *http, port: 81}]}, Listener name must be unique]
    - [{listeners: [{<<: *http, tls: {mode: Passthrough}}]}, tls must not be specified]
    - [{listeners: [{<<: *http, protocol: HTTPS, tls: {mode: Passthrough}}]}, tls mode must be Terminate]
    - [{listeners: [{<<: *http, protocol: HTTPS, tls: {certificateRefs: []}}]}, certificateRefs or options must be specified]
    - [{listeners: [{<<: *http, protocol: HTTPS, tls: {certificateRefs: [{name: c}]}}]}]
    - [{listeners: [{<<: *http, protocol: TCP, hostname: example.com}]}, hostname must not be specified]
    - [{addresses: [{value: 192.0.2.1}, {value: 192.0.2.1}]}, IPAddress values must be unique]
    - [{addresses: [{value: 192.0.2.1}, {type: Hostname, value: "*.example.com"}]}]
    - [{addresses: [{type: Hostname, value: A_b}]}, Hostname value must be empty or contain only valid characters]
    - [{infrastructure: {labels: {example.com/a: b}}}]
    - [{infrastructure: {labels: {a/b/c: d}}}, Label keys must be in the form]
- file: snapshotter.yaml
  at: /apis/snapshot.storage.k8s.io/v1/namespaces/default/volumesnapshots
  object: {apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshot, spec: {source: {persistentVolumeClaimName: a}}}
  within: [spec]
  rows:
    - [{volumeSnapshotClassName: c}]
    - [{volumeSnapshotClassName: ""}, must not be the empty string]
    - [{source: {persistentVolumeClaimName: b}}, persistentVolumeClaimName is immutable]
    - [{source: {volumeSnapshotContentName: b}}, exactly one of]
    - [{source: {volumeSnapshotContentName: b, persistentVolumeClaimName: null}}, is required once set]
- file: keda.yaml
  at: /apis/keda.sh/v1alpha1/namespaces/default/scaledobjects
  object: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, spec: {scaleTargetRef: {name: a}, triggers: [{type: cpu, metadata: {}}]}}
  within: [spec]
  rows:
    - [{minReplicaCount: 2, maxReplicaCount: 2}]
    - [{minReplicaCount: 3, maxReplicaCount: 2}, must be less than or equal to maxReplicaCount]
- file: rook.yaml
  at: /apis/ceph.rook.io/v1/namespaces/default/cephclients
  object: {apiVersion: ceph.rook.io/v1, kind: CephClient, spec: {caps: {}, secretName: a, security: {cephx: {keyGeneration: 2}}}}
  within: [spec]
  rows:
    - [{secretName: b}, SecretName is immutable]
    - [{security: {cephx: {keyGeneration: 3}}}]
    - [{security: {cephx: {keyGeneration: 1}}}, cannot be decreased]
    - [{security: {cephx: {keyGeneration: null}}}, cannot be removed once set]
- file: rook.yaml
  at: /apis/ceph.rook.io/v1/namespaces/default/cephfilesystemsubvolumegroups
  object: {apiVersion: ceph.rook.io/v1, kind: CephFilesystemSubVolumeGroup, spec: {filesystemName: a}}
  within: [spec]
  rows:
    - [{filesystemName: b}, filesystemName is immutable]
    - [{pinning: {export: 1}}]
    - [{pinning: {export: 1, distributed: 1}}, only one pinning type]
