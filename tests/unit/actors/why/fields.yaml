# Why a field has its value.
- rule: kubectl wrote it
  why: deploy/web
  field: spec.replicas
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 3}, managedFields: [{manager: kubectl-client-side-apply,
      operation: Update, apiVersion: apps/v1, time: "2026-01-01T11:57:00Z", fieldsType: FieldsV1,
      fieldsV1: {"f:spec": {"f:replicas": {}}}}]}
  situation: field-written
  says: ["has spec.replicas 3: written by kubectl apply (manager kubectl-client-side-apply) 3m ago"]
- rule: a pod's image comes from its Deployment
  why: pod/web-1-a
  field: "spec.containers[name=main].image"
  objects:
  - {kind: Pod, name: web-1-a, owner: ReplicaSet/web-1, managedFields: [{manager: replicaset-controller,
      operation: Update, apiVersion: v1, time: "2026-01-01T11:59:00Z", fieldsType: FieldsV1,
      fieldsV1: {"f:spec": {"f:containers": {'k:{"name":"main"}': {".": {}, "f:image": {}}}}}}]}
  - {kind: ReplicaSet, name: web-1, owner: Deployment/web, spec: {template: {spec: {containers: [{name: main,
      image: "hello:1"}]}}}}
  - {kind: Deployment, name: web, spec: {template: {spec: {containers: [{name: main, image: "hello:1"}]}}},
      managedFields: [{manager: kubectl-set, operation: Update, apiVersion: apps/v1,
      time: "2026-01-01T11:58:00Z", fieldsType: FieldsV1,
      fieldsV1: {"f:spec": {"f:template": {"f:spec": {"f:containers": {'k:{"name":"main"}': {"f:image": {}}}}}}}}]}
  situation: field-from-owner
  says: ["through deployment default/web: its spec.template.spec.containers[name=main].image was written by",
      "by kubectl set (manager kubectl-set) 2m ago",
      written by replicaset-controller]
- rule: a value is the default that nobody asked for
  why: deploy/web
  field: spec.revisionHistoryLimit
  objects:
  - {kind: Deployment, name: web, spec: {revisionHistoryLimit: 10},
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"replicas":1}}'},
      managedFields: [{manager: kubectl-client-side-apply, operation: Update, apiVersion: apps/v1,
      time: "2026-01-01T11:57:00Z", fieldsType: FieldsV1,
      fieldsV1: {"f:spec": {"f:revisionHistoryLimit": {}}}}]}
  situation: field-default
  says: ["it is the default: kubectl apply"]
- rule: the scheduler chose the node
  why: pod/a
  field: .spec.nodeName
  objects:
  - {kind: Pod, name: a, conditions: {Ready: [True]}, spec: {nodeName: n1}, status: {phase: Running}}
  - {kind: Node, name: n1}
  - {kind: Node, name: n2}
  - {event: Scheduled, about: Pod/a, message: Successfully assigned default/a to n1}
  situation: field-by-scheduler
  says: [because the scheduler chose it, Successfully assigned, n2 would do as well]
- rule: nobody wrote it
  why: svc/web
  field: spec.clusterIP
  objects: [{kind: Service, name: web, spec: {clusterIP: 10.96.0.7}}]
  situation: field-unowned
  says: ['has spec.clusterIP "10.96.0.7" from the API itself']
- rule: there is no such field
  why: deploy/web
  field: spec.replica
  objects: [{kind: Deployment, name: web, spec: {replicas: 3, paused: false}}]
  situation: field-absent
  says: [has no spec.replica, spec has paused and replicas, kubectl explain deployments.spec]
- rule: a status is written by who sees it
  why: deploy/web
  field: status.replicas
  objects:
  - {kind: Deployment, name: web, status: {replicas: 3}, managedFields: [{manager: deployment-controller,
      operation: Update, subresource: status, apiVersion: apps/v1, time: "2026-01-01T11:59:57Z",
      fieldsType: FieldsV1, fieldsV1: {"f:status": {"f:replicas": {}}}}]}
  situation: field-written
  says: [written by deployment-controller 3s ago, it says what deployment-controller has seen]
- rule: an object owns itself
  why: replicaset/r
  field: spec.replicas
  objects: [{kind: ReplicaSet, name: r, owner: ReplicaSet/r, spec: {replicas: 3}}]
  situation: field-unowned
  says: [has spec.replicas 3]
- rule: its owners own each other
  why: replicaset/r
  field: spec.replicas
  objects:
  - {kind: ReplicaSet, name: r, owner: ReplicaSet/a, spec: {replicas: 3}}
  - {kind: ReplicaSet, name: a, owner: ReplicaSet/b, spec: {replicas: 3}}
  - {kind: ReplicaSet, name: b, owner: ReplicaSet/a, spec: {replicas: 3}}
  situation: field-unowned
  says: [has spec.replicas 3]
- rule: a Secret shows nothing by its annotation
  why: secret/s
  field: "metadata.annotations['kubectl.kubernetes.io/last-applied-configuration']"
  objects:
  - {kind: Secret, name: s, data: {word: xyzzy}, managedFields: [{manager: xyzzy}],
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"data":{"word":"xyzzy"}}'}}
  situation: field-unowned
  says: [secret default/s]
  never: [xyzzy]
- rule: a Secret shows nothing by its metadata as a whole
  why: secret/s
  field: "metadata"
  objects:
  - {kind: Secret, name: s, data: {word: xyzzy}, managedFields: [{manager: xyzzy}],
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"data":{"word":"xyzzy"}}'}}
  situation: field-unowned
  says: [secret default/s]
  never: [xyzzy]
- rule: a Secret shows nothing by its managed fields
  why: secret/s
  field: "metadata.managedFields"
  objects:
  - {kind: Secret, name: s, data: {word: xyzzy}, managedFields: [{manager: xyzzy}],
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"data":{"word":"xyzzy"}}'}}
  situation: field-unowned
  says: [secret default/s]
  never: [xyzzy]
- rule: a Secret shows nothing by its data, if a server sends it
  why: secret/s
  field: "data.word"
  objects:
  - {kind: Secret, name: s, data: {word: xyzzy}, managedFields: [{manager: xyzzy}],
      annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"data":{"word":"xyzzy"}}'}}
  situation: field-absent
  says: [secret default/s]
  never: [xyzzy]
