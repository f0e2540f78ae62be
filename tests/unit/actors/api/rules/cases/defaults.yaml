# What is filled in. A row: the object, what is set in it, and what stands at these places then.
- rule: an autoscaler's behaviour is completed, both ways
  of: autoscaler
  set: {/spec/behavior: {scaleDown: {stabilizationWindowSeconds: 60}}}
  gives:
    /spec/behavior/scaleDown:
      stabilizationWindowSeconds: 60
      selectPolicy: Max
      policies: [{type: Percent, value: 100, periodSeconds: 15}]
    /spec/behavior/scaleUp:
      stabilizationWindowSeconds: 0
      selectPolicy: Max
      policies: [{type: Pods, value: 4, periodSeconds: 15}, {type: Percent, value: 100, periodSeconds: 15}]
- rule: an autoscaler without behaviour gets none
  of: autoscaler
  gives: {/spec/behavior: null, /status: {desiredReplicas: 0}}
- rule: a job's selector is its own
  of: job
  gives: {/spec/manualSelector: false, /status: {}}
- rule: a pod's condition that a job looks for is true
  of: job
  set: {/spec/podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}}
  gives: {/spec/podFailurePolicy/rules/0/onPodConditions/0/status: "True", /spec/podReplacementPolicy: Failed}
- rule: a claim of a device is for one
  of: resource claim
  gives:
    /spec/devices/requests/0/exactly: {deviceClassName: gpu.example.com, allocationMode: ExactCount, count: 1}
- rule: a claim's source has both of its names
  of: claim
  set: {/spec/dataSource: {kind: PersistentVolumeClaim, name: other}}
  gives: {/spec/dataSourceRef: {kind: PersistentVolumeClaim, name: other}}
- rule: a claim's source has both of its names, the other way
  of: claim
  set: {/spec/dataSourceRef: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: s}}
  gives: {/spec/dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: s}}
- rule: a volume's image is pulled as a container's
  of: pod
  set: {/spec/volumes: [{name: a, image: {reference: "x:1"}}, {name: b, image: {reference: x}}]}
  gives: {/spec/volumes/0/image/pullPolicy: IfNotPresent, /spec/volumes/1/image/pullPolicy: Always}
- rule: the tag latest counts beside a digest
  of: pod
  set:
    /spec/containers/0/image: "nginx:latest@sha256:0123456789012345678901234567890123456789012345678901234567890123"
  gives: {/spec/containers/0/imagePullPolicy: Always}
- rule: a pod with limits as a whole asks for what its containers ask for
  of: pod
  set:
    /spec/resources: {limits: {cpu: "2", memory: 1Gi}}
    /spec/containers/0/resources: {requests: {cpu: 500m}}
    /spec/initContainers: [{name: i, image: i, resources: {requests: {cpu: 700m}}}]
  gives: {/spec/resources/requests: {cpu: 700m, memory: 1Gi}, /status/qosClass: Burstable}
- rule: a pod whose own limits are what it asks for is guaranteed
  of: pod
  set: {/spec/resources: {limits: {cpu: "1", memory: 1Gi}}}
  gives: {/spec/resources/requests: {cpu: "1", memory: 1Gi}, /status/qosClass: Guaranteed}
- rule: resources are counted in thousandths
  of: pod
  set: {/spec/containers/0/resources: {requests: {cpu: "0.0001"}}}
  gives: {/spec/containers/0/resources/requests/cpu: 1m}
- rule: a service with external addresses lets all nodes answer
  of: service
  set: {/spec/externalIPs: [10.9.8.7]}
  gives: {/spec/externalTrafficPolicy: Cluster, /status/loadBalancer: {}, /status/conditions/0/type: troupe.io/AddressesTrusted}
- rule: a load balancer's address is one of a virtual host
  of: service
  set: {/spec/type: LoadBalancer}
  in: status
  then: {/status/loadBalancer/ingress: [{ip: 10.9.8.7}, {hostname: a.example.com}]}
  gives: {/status/loadBalancer/ingress: [{ip: 10.9.8.7, ipMode: VIP}, {hostname: a.example.com}]}
- rule: kinds with a status have one from the start
  of: deployment
  gives: {/status: {}}
- rule: counters of a status begin at nothing
  of: replica set
  gives: {/status: {replicas: 0}}
- rule: times are told in UTC, to the second
  of: old event
  set: {/firstTimestamp: "2026-01-01T02:00:00.5+02:00"}
  gives: {/firstTimestamp: "2026-01-01T00:00:00Z"}
- rule: times that count millionths have them
  of: lease
  set: {/spec/renewTime: "2026-01-01T02:00:00+02:00"}
  gives: {/spec/renewTime: "2026-01-01T00:00:00.000000Z"}
- rule: clients that know thousandths only may write them # in Kubernetes their leader elections fail
  of: lease
  set: {/spec/renewTime: "2026-01-01T00:00:00.125Z"}
  gives: {/spec/renewTime: "2026-01-01T00:00:00.125000Z"}
- rule: an owner that stands twice is kept once
  of: config map
  set:
    /metadata/ownerReferences:
    - {apiVersion: v1, kind: Pod, name: p, uid: u-1}
    - {apiVersion: v1, kind: Pod, name: q, uid: u-2}
    - {apiVersion: v1, kind: Pod, name: p, uid: u-1}
  gives:
    /metadata/ownerReferences:
    - {apiVersion: v1, kind: Pod, name: p, uid: u-1}
    - {apiVersion: v1, kind: Pod, name: q, uid: u-2}
# zero values
- rule: a driver needs no spec
  of: storage driver
  gives: {/spec/attachRequired: true}
- rule: a probe's header needs no value
  of: pod
  set: {/spec/containers/0/livenessProbe: {httpGet: {port: 80, httpHeaders: [{name: Accept}]}}}
  gives: {/spec/containers/0/livenessProbe/httpGet/httpHeaders/0/value: ""}
- rule: an empty traffic policy is none
  of: service
  set: {/spec/externalTrafficPolicy: ""}
  gives: {/spec/type: ClusterIP}
- rule: a typed client writes a pod back without its zero values
  of: pod
  set: {/spec/hostNetwork: false, /spec/containers/0/env: [{name: A, value: ""}]}
  then: {/spec/hostNetwork: null, /spec/containers/0/env/0/value: null, /spec/containers/0/image: other}
  gives: {/spec/hostNetwork: false, /spec/containers/0/image: other}
- rule: zero values that come or go are no rollout
  of: deployment
  set: {/spec/minReadySeconds: 0, /spec/template/spec/containers/0/env: [{name: A, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}]}
  then:
    /spec/minReadySeconds: null
    /spec/template/spec/hostPID: false
    /spec/template/spec/containers/0/env/0/valueFrom/resourceFieldRef/divisor: "0"
  gives: {/metadata/generation: 1}
- rule: a zero that means something is a change
  of: deployment
  then: {/spec/template/spec/automountServiceAccountToken: false}
  gives: {/metadata/generation: 2, /spec/template/spec/automountServiceAccountToken: false}
