# Namespaces, claims, volumes, nodes, and objects of any kind.
- rule: an object's finalizer holds its namespace
  why: ns/team
  objects:
  - {kind: Namespace, name: team, deleted: -60, spec: {finalizers: [kubernetes]},
      conditions: {NamespaceContentRemaining: [True, SomeResourcesRemain,
      "Some resources are remaining: configmaps has 1 resource instances"],
      NamespaceFinalizersRemaining: [True, SomeFinalizersRemain, "example.com/keep in 1 resource instances"]}}
  - {kind: ConfigMap, name: kept, ns: team, finalizers: [example.com/keep]}
  situation: namespace-finalizers
  says: ["cannot end: configmaps/kept (finalizer example.com/keep) must go first",
      kubectl patch configmaps/kept -n team]
- rule: a namespace's content cannot be deleted
  why: ns/team
  objects: [{kind: Namespace, name: team, deleted: -60, conditions: {NamespaceDeletionContentFailure: [True,
      ContentDeletionFailed, widgets.example.com cannot be deleted]}}]
  situation: namespace-failure
  says: [widgets.example.com cannot be deleted]
- rule: a namespace waits for an aggregated API
  why: ns/team
  objects: [{kind: Namespace, name: team, deleted: -60, conditions: {NamespaceDeletionDiscoveryFailure: [True,
      DiscoveryFailed, v1.example.com is not available]}}]
  situation: namespace-failure
  says: [an aggregated API]
- rule: a namespace waits for a pod that ends slowly
  why: ns/team
  objects:
  - {kind: Namespace, name: team, deleted: -5, conditions: {NamespaceContentRemaining: [True,
      SomeResourcesRemain, "Some resources are remaining: pods has 1 resource instances,
      configmaps has 1 resource instances"]}}
  - {kind: Pod, name: slow, ns: team, deleted: 20, spec: {nodeName: n1}, status: {phase: Running}}
  - {kind: Node, name: n1}
  situation: namespace-empties
  says: [waits for its pods and configmaps, pod slow is being deleted]
- rule: a namespace has a finalizer of its own
  why: ns/team
  objects: [{kind: Namespace, name: team, deleted: -5, spec: {finalizers: [kubernetes, example.com/archive]}}]
  situation: namespace-held
  says: [its own finalizer example.com/archive]
- rule: a namespace was deleted a moment ago
  why: ns/team
  objects: [{kind: Namespace, name: team, deleted: -1, spec: {finalizers: [kubernetes]}}]
  situation: namespace-closing
  says: [has not said what is left]
- rule: a namespace is active
  why: namespaces/team
  objects: [{kind: Namespace, name: team, status: {phase: Active}}]
  situation: namespace-active
  says: [is active]
- rule: a pod uses a deleted claim
  why: pvc/data
  objects:
  - {kind: PersistentVolumeClaim, name: data, deleted: -9, finalizers: [kubernetes.io/pvc-protection]}
  - {kind: Pod, name: db, spec: {nodeName: n1, volumes: [{name: d, persistentVolumeClaim: {claimName: data}}]}}
  situation: claim-in-use
  says: ["as long as a pod uses it: db", kubectl delete pod db]
- rule: a finalizer keeps a claim that nobody uses
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, deleted: -9, finalizers: [example.com/backup]}]
  situation: claim-held
  says: [example.com/backup]
- rule: a claim has lost its volume
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {volumeName: v}, status: {phase: Lost}}]
  situation: claim-lost
  says: [PersistentVolume v does not exist any more]
- rule: a claim's class does not exist
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {storageClassName: fast},
      status: {phase: Pending}}, {kind: StorageClass, name: slow, provisioner: x}]
  situation: claim-class
  says: ["class fast, which does not exist", there are slow]
- rule: a claim waits for its first pod
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {storageClassName: late},
      status: {phase: Pending}}, {kind: StorageClass, name: late, provisioner: x,
      volumeBindingMode: WaitForFirstConsumer}]
  situation: claim-waits-for-pod
  says: [waits until a pod uses it]
- rule: nobody binds a claim, and a volume is free
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {accessModes: [ReadWriteOnce]},
      status: {phase: Pending}}, {kind: PersistentVolume, name: v1, spec: {accessModes: [ReadWriteOnce]}}]
  situation: claim-unbound
  says: [none that is free suits it, "free PersistentVolumes of its class: v1"]
- rule: a claim is over its size
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {volumeName: v},
      status: {phase: Bound, capacity: {storage: 1Mi}}},
      {event: ClaimOverSize, about: PersistentVolumeClaim/data, message: it uses 9Mi, type: Warning}]
  situation: claim-outgrown
  says: [uses more than its 1Mi, it uses 9Mi, kubectl patch pvc data]
- rule: a claim was over its size
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {volumeName: v}, status: {phase: Bound}},
      {event: ClaimOverSize, about: PersistentVolumeClaim/data, type: Warning, ago: 60},
      {event: ClaimWithinSize, about: PersistentVolumeClaim/data}]
  situation: claim-bound
  says: [is bound to volume v]
- rule: a claim is bound
  why: pvc/data
  objects: [{kind: PersistentVolumeClaim, name: data, spec: {volumeName: v}, status: {phase: Bound}}]
  situation: claim-bound
  says: [is bound to volume v, no pod uses it]
- rule: a claim has a deleted volume
  why: pv/v
  objects: [{kind: PersistentVolume, name: v, deleted: -3, spec: {claimRef: {namespace: default, name: data}}}]
  situation: volume-in-use
  says: [claim default/data has it]
- rule: a volume's claim is gone
  why: pv/v
  objects: [{kind: PersistentVolume, name: v, spec: {claimRef: {namespace: default, name: data}},
      status: {phase: Released}}]
  situation: volume-released
  says: [take out spec.claimRef]
- rule: a volume is free
  why: pv/v
  objects: [{kind: PersistentVolume, name: v, status: {phase: Available}}]
  situation: volume-state
  says: [no claim has it]
- rule: a finalizer keeps a node
  why: node/n1
  objects: [{kind: Node, name: n1, deleted: -3, finalizers: [example.com/drain]}]
  situation: node-held
  says: [example.com/drain]
- rule: a kubelet has never reported
  why: node/n1
  objects: [{kind: Node, name: n1, conditions: {Ready: [Unknown, NodeStatusNeverUpdated,
      Kubelet never posted node status.]}}]
  situation: node-never-spoke
  says: [never said anything]
- rule: a kubelet is silent
  why: no/n1
  objects:
  - {kind: Node, name: n1, conditions: {Ready: [Unknown, NodeStatusUnknown,
      Kubelet stopped posting node status.]}}
  - {kind: Lease, name: n1, ns: kube-node-lease, spec: {renewTime: "2026-01-01T11:58:30.000000Z"}}
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Running}}
  situation: node-silent
  says: [silent for 90s, renewed its lease last 90s ago, 1 pod on it]
- rule: a node's runtime is down
  why: node/n1
  objects: [{kind: Node, name: n1, conditions: {Ready: [False, KubeletNotReady,
      "container runtime is down: connection refused"]}}]
  situation: node-not-ready
  says: ["container runtime is down: connection refused", see containerd]
- rule: a node's machine is unfit
  why: node/n1
  objects: [{kind: Node, name: n1, conditions: {Ready: [False, KubeletNotReady, "Dead: no runc; fix: install it"],
      MachineProblem: [True, Dead, "Dead: no runc; fix: install it\nSlow: swap is on; fix: swapoff -a"]}}]
  situation: node-unfit
  says: ["is not ready: no runc", "on n1: install it", "on n1: swapoff -a"]
- rule: the master on a node's machine has a finding
  why: node/n1
  objects: [{kind: Node, name: n1, conditions: {Ready: [True],
      MasterProblem: [True, SnapshotFailed, "SnapshotFailed: no room; fix: make room"]}}]
  situation: node-problem
  says: ["has a problem: its master: no room", "on n1: make room"]
- rule: a node is short of disk space, and cordoned too
  why: node/n1
  objects: [{kind: Node, name: n1, conditions: {Ready: [True], DiskPressure: [True, KubeletHasDiskPressure,
      kubelet has disk pressure]}, spec: {unschedulable: true}}]
  situation: node-pressure
  says: [short of disk space, "also:", it is cordoned]
- rule: a node is cordoned by hand
  why: node/n1
  objects: [{kind: Node, name: n1, spec: {unschedulable: true}}]
  situation: node-cordoned
  says: [kubectl uncordon n1]
- rule: a node has a taint
  why: node/n1
  objects: [{kind: Node, name: n1, spec: {taints: [{key: gpu, effect: NoSchedule}]}}]
  situation: node-tainted
  says: ["tolerate gpu:NoSchedule", kubectl taint node n1 gpu-]
- rule: a node is ready
  why: node/n1
  objects: [{kind: Node, name: n1}]
  situation: node-ready
  says: [is ready and takes pods]
- rule: a finalizer keeps a ConfigMap
  why: cm/a
  objects: [{kind: ConfigMap, name: a, deleted: -100, finalizers: [x.io/y]}]
  situation: object-held
  says: [x.io/y]
- rule: a NetworkPolicy does nothing here
  why: netpol/db
  objects: [{kind: NetworkPolicy, name: db}]
  situation: object-idle
  says: [all traffic is let through]
- rule: a budget allows no eviction
  why: pdb/web
  objects: [{kind: PodDisruptionBudget, name: web, status: {disruptionsAllowed: 0, currentHealthy: 2,
      desiredHealthy: 2, expectedPods: 3}}]
  situation: budget-blocks
  says: ["2 of its 3 pods are healthy, and 2 must be"]
- rule: a quota is used up
  why: quota/q
  objects: [{kind: ResourceQuota, name: q, status: {hard: {pods: "2", cpu: "4"}, used: {pods: "2", cpu: "1"}}}]
  situation: quota-full
  says: [pods 2 of 2]
- rule: a condition tells what is wrong
  why: crd/widgets.example.com
  objects: [{kind: CustomResourceDefinition, name: widgets.example.com, conditions: {NamesAccepted: [False,
      PluralConflict, '"widgets" is already in use']}}]
  situation: object-condition
  says: ["is not NamesAccepted", already in use]
- rule: an event warns
  why: cm/a
  objects: [{kind: ConfigMap, name: a}, {event: Odd, about: ConfigMap/a, message: something is odd,
      type: Warning}]
  situation: object-warned
  says: [something is odd]
- rule: of an object that shows nothing it is said what was looked at
  why: cm/a
  objects: [{kind: ConfigMap, name: a}]
  situation: ""
  says: ["ruled out:", no event warns of it]
- rule: a controller has set an object aside
  why: statefulset/db
  objects:
  - {kind: StatefulSet, name: db, generation: 2, spec: {replicas: 500}}
  - {event: SetAside, about: StatefulSet/db, type: Warning, message: "leader/statefulset: its plan is too large"}
  situation: object-set-aside
  says: ["statefulset default/db is set aside: leader/statefulset: its plan is too large"]
- rule: a node has set a pod aside
  why: pod/web
  objects:
  - {kind: Pod, name: web, spec: {nodeName: n1}}
  - {kind: Node, name: n1}
  - {event: Resumed, about: Pod/web, ago: 60}
  - {event: SetAside, about: Pod/web, type: Warning, message: its worker died three times}
  situation: object-set-aside
  says: ["is set aside: its worker died three times"]
- rule: an object that was set aside is taken up again
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {paused: true}}
  - {event: SetAside, about: Deployment/web, type: Warning, ago: 60}
  - {event: Resumed, about: Deployment/web}
  situation: workload-paused
  says: [is paused]
  never: [set aside]
- rule: an object was changed after it was set aside
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {paused: true}, managedFields: [{manager: kubectl-edit,
      time: "2026-01-01T11:59:30Z"}]}
  - {event: SetAside, about: Deployment/web, type: Warning, ago: 60}
  situation: workload-paused
  says: [is paused]
  never: [set aside]
