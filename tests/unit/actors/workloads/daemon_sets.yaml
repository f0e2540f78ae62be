# The steps are explained in stories_test.cpp.
- rule: each node has one daemon
  of: ds
  nodes: [a, b]
  steps: |
    pods a b; ready a; status {desiredNumberScheduled: 2, numberReady: 1, numberUnavailable: 1}
    has pod/a {spec: {tolerations: [{key: node.kubernetes.io/unreachable, tolerationSeconds: null}]}}
    put node/c {}; pods a b c; delete a; pods a- b c; gone; pods a b c
    exit b 1; pods a b c; count pod 3; event FailedDaemonPod
    drop node/c; status {desiredNumberScheduled: 2, currentNumberScheduled: 2}
- rule: daemons follow the labels of nodes
  of: ds
  nodes: [a, b]
  spec:
    template:
      spec:
        nodeSelector: {disk: ssd}
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{matchExpressions: [{key: old, operator: DoesNotExist}]}]
  steps: |
    pods; put node/a {metadata: {labels: {disk: ssd}}}; put node/b {metadata: {labels: {disk: hdd}}}; pods a
    put node/a {metadata: {labels: {old: very}}}; pods a-
- rule: taints keep daemons away or drive them off, but a cordon does not
  of: ds
  nodes: [a]
  steps: |
    put node/a {spec: {taints: [{key: k, effect: NoSchedule}]}}; pods a; status {numberMisscheduled: 1}
    delete a; gone; pods
    put node/a {spec: {taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}}; pods a
    put node/a {spec: {taints: [{key: k, effect: NoExecute}]}}; gone; pods
    spec {template: {spec: {tolerations: [{key: k, operator: Exists}]}}}; pods a
- rule: of two daemons on a node the older stays
  of: ds
  nodes: [a]
  steps: |
    wait 1
    put pod/twin {metadata: {labels: {app: w}}, spec: {nodeName: a, containers: [{name: main, image: "a:9"}]}}
    pods a a:9-
- rule: daemons are replaced node by node, and a rollback spares the others
  of: ds
  nodes: [a, b, c]
  spec: {minReadySeconds: 5}
  steps: |
    ready *; wait 5; image 2; pods a- b c; gone; ready a:2; pods a:2 b c; wait 5; gone; pods a:2 b:2 c
    image 1; pods a:2 b:2- c; gone; ready b; wait 5; gone; pods a b c
    status {updatedNumberScheduled: 3}; count revision 2; spec {revisionHistoryLimit: 0}; count revision 1
- rule: a share of the daemons is rounded up
  of: ds
  nodes: [a, b, c]
  spec: {updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}}
  steps: ready *; image 2; pods a- b- c
- rule: with a surge the new daemon comes first
  of: ds
  nodes: [a, b]
  spec: {updateStrategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}}
  steps: |
    ready *; image 2; pods a a:2 b; image 3; pods a a:2- b; gone; pods a a:3 b
    ready a:3; gone; pods a:3 b b:3; status {numberAvailable: 2}; ready b:3; gone; pods a:3 b:3
- rule: daemons are updated on delete
  of: ds
  nodes: [a, b]
  spec: {updateStrategy: {type: OnDelete}}
  steps: ready *; image 2; pods a b; delete b; gone; pods a b:2
