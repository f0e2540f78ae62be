# Deployments, ReplicaSets and their pods.
- rule: a foreground deletion waits for the pods
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, deleted: -10, finalizers: [foregroundDeletion]}
  - {kind: Pod, name: web-1, owner: Deployment/web}
  situation: workload-held
  says: [stays because of its finalizer foregroundDeletion, "still there: pod web-1"]
- rule: no controller has seen the last change
  why: deploy/web
  objects: [{kind: Deployment, name: web, generation: 3, spec: {replicas: 1}, status: {observedGeneration: 2}}]
  situation: workload-unseen
  says: [has not acted on that yet, "metadata.generation 3, status.observedGeneration 2"]
- rule: a Deployment is paused
  why: deployment.apps/web
  objects: [{kind: Deployment, name: web, spec: {replicas: 1, paused: true}}]
  situation: workload-paused
  says: [is paused, kubectl rollout resume deployment/web]
- rule: a quota refuses pods
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 3}, status: {replicas: 1, availableReplicas: 1},
      conditions: {ReplicaFailure: [True, FailedCreate, 'pods "web-1" is forbidden: exceeded quota: small,
      requested: pods=1, used: pods=1, limited: pods=1']}}
  - {kind: ResourceQuota, name: small, status: {hard: {pods: "1"}, used: {pods: "1"}}}
  situation: workload-quota
  says: [has 1 of 3 pods available, "quota small: pods 1 of 1"]
- rule: a ReplicaSet's trouble is its Deployment's
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 1}}
  - {kind: ReplicaSet, name: web-1, owner: Deployment/web, conditions: {ReplicaFailure: [True, FailedCreate,
      'pods "web-1" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot']}}
  situation: workload-security
  says: [violate the Pod Security Standard of namespace default, runAsNonRoot]
- rule: a ServiceAccount is missing
  why: rs/web-1
  objects:
  - {kind: ReplicaSet, name: web-1, spec: {replicas: 1, template: {spec: {serviceAccountName: robot}}},
      conditions: {ReplicaFailure: [True, FailedCreate,
      'error looking up service account default/robot: serviceaccount "robot" not found']}}
  situation: workload-account
  says: [there is no ServiceAccount robot, kubectl create serviceaccount robot]
- rule: the API refuses pods for another reason
  why: rs/web-1
  objects: [{kind: ReplicaSet, name: web-1, spec: {replicas: 1}, conditions: {ReplicaFailure: [True,
      FailedCreate, 'maximum memory usage per Container is 1Gi']}}]
  situation: workload-cannot-create
  says: [maximum memory usage per Container is 1Gi]
- rule: pods of the newest revision cannot get their image
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 2}, status: {replicas: 3, updatedReplicas: 2,
      availableReplicas: 1}, conditions: {Progressing: [False, ProgressDeadlineExceeded,
      has timed out progressing]}}
  - {kind: ReplicaSet, name: web-2, owner: Deployment/web,
      annotations: {deployment.kubernetes.io/revision: "2"}, spec: {replicas: 2}}
  - {kind: ReplicaSet, name: web-1, owner: Deployment/web,
      annotations: {deployment.kubernetes.io/revision: "1"}, spec: {replicas: 1}}
  - {kind: Pod, name: web-1-a, owner: ReplicaSet/web-1, conditions: {Ready: [True]}, spec: {nodeName: n1},
      status: {phase: Running}}
  - {kind: Pod, name: web-2-a, owner: ReplicaSet/web-2, spec: {nodeName: n1},
      status: {containerStatuses: [{name: main, state: {waiting: {reason: ErrImagePull, message: not found}}}]}}
  - {kind: Pod, name: web-2-b, owner: ReplicaSet/web-2, spec: {nodeName: n1},
      status: {containerStatuses: [{name: main, state: {waiting: {reason: ErrImagePull, message: not found}}}]}}
  - {kind: Node, name: n1}
  situation: workload-pods
  says: ["has 1 of 2 pods available: pod web-2-a (and 1 more) cannot get the image", ProgressDeadlineExceeded]
- rule: pods have troubles of two kinds
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 3}, status: {replicas: 3, updatedReplicas: 3}}
  - {kind: ReplicaSet, name: web-2, owner: Deployment/web, spec: {replicas: 3}}
  - {kind: Pod, name: web-a, owner: ReplicaSet/web-2, spec: {containers: [{name: main, image: x,
      resources: {requests: {cpu: 9}}}]}}
  - {kind: Pod, name: web-b, owner: ReplicaSet/web-2, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}},
      lastState: {terminated: {exitCode: 2, reason: Error}}}]}}
  - {kind: Pod, name: web-c, owner: ReplicaSet/web-2, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, restartCount: 2, state: {waiting: {reason: CrashLoopBackOff}},
      lastState: {terminated: {exitCode: 2, reason: Error}}}]}}
  - {kind: Node, name: n1}
  situation: workload-pods
  says: ["pod web-b (and 1 more) is restarted because container main fails", "pod web-a waits for a node"]
- rule: ready pods have to settle
  why: deploy/web
  objects: [{kind: Deployment, name: web, spec: {replicas: 2, minReadySeconds: 60}, status: {replicas: 2,
      updatedReplicas: 2, readyReplicas: 2}}]
  situation: workload-settles
  says: [count only after 60 s]
- rule: an older revision has no pods
  why: rs/web-1
  objects: [{kind: ReplicaSet, name: web-1, owner: Deployment/web,
      annotations: {deployment.kubernetes.io/revision: "1"}, spec: {replicas: 0}}]
  situation: workload-replaced
  says: [older revision of Deployment web, "--to-revision=1"]
- rule: nobody asks for pods, and it is known who said so
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 0}, managedFields: [{manager: kubectl, operation: Update,
      subresource: scale, apiVersion: apps/v1, time: "2026-01-01T11:57:00Z", fieldsType: FieldsV1,
      fieldsV1: {"f:spec": {"f:replicas": {}}}}]}
  situation: workload-empty
  says: ["spec.replicas: 0, by kubectl 3m ago", kubectl scale deployment/web]
- rule: a rollout is on its way
  why: deploy/web
  objects: [{kind: Deployment, name: web, spec: {replicas: 4}, status: {replicas: 5, updatedReplicas: 2,
      availableReplicas: 4}, conditions: {Progressing: [True, ReplicaSetUpdated, is progressing]}}]
  situation: workload-moves
  says: [2 are of the newest revision, is progressing]
- rule: a rollout waits for the nodes' rules
  why: deploy/web
  objects:
  - {kind: Deployment, name: web, spec: {replicas: 4}, status: {replicas: 5, updatedReplicas: 2, availableReplicas: 5}}
  - {event: ServiceRulesConfirmed, about: Deployment/web, ago: 9}
  - {event: WaitingForServiceRules, about: Deployment/web, ago: 2, message: waiting for n2}
  situation: workload-awaits-rules
  says: [keeps its old pods, waiting for n2]
- rule: all pods are available
  why: deploy/web
  objects: [{kind: Deployment, name: web, spec: {replicas: 1}, status: {replicas: 1, updatedReplicas: 1,
      availableReplicas: 1}}]
  situation: workload-fine
  says: [has all of its 1 pod]
- rule: a StatefulSet's pod is refused
  why: sts/db
  objects:
  - {kind: StatefulSet, name: db}
  - {event: FailedCreate, about: StatefulSet/db, message: "exceeded quota: small"}
  situation: workload-quota
  says: ["exceeded quota: small"]
- rule: a partition keeps old pods
  why: sts/db
  objects:
  - {kind: StatefulSet, name: db, spec: {replicas: 3, updateStrategy: {rollingUpdate: {partition: 2}}},
     status: {replicas: 3, availableReplicas: 3, updatedReplicas: 1}}
  situation: workload-held-back
  says: [keeps 2 pods at an older revision, lower the partition]
- rule: a DaemonSet fits no node
  why: ds/agent
  objects: [{kind: DaemonSet, name: agent}]
  situation: workload-empty
  says: [fits no node]
- rule: a DaemonSet is everywhere
  why: ds/agent
  objects:
  - {kind: DaemonSet, name: agent,
     status: {desiredNumberScheduled: 2, currentNumberScheduled: 2, numberAvailable: 2, updatedNumberScheduled: 2}}
  situation: workload-fine
  says: [all of its 2 pods]
- rule: a Job is held
  why: job/j
  objects: [{kind: Job, name: j, deleted: 0, finalizers: [example.com/queue]}]
  situation: job-held
  says: [example.com/queue]
- rule: a Job has failed
  why: job/j
  objects:
  - {kind: Job, name: j, status: {conditions: [{type: Failed, status: "True", message: too often}]}}
  - &failed_worker
    {kind: Pod, name: j-1, owner: Job/j, spec: {nodeName: n1, restartPolicy: Never},
     status: {phase: Failed, containerStatuses: [{name: main, state: {terminated: {exitCode: 7}}}]}}
  situation: job-failed
  says: ["has failed: too often", exit code 7]
- rule: a Job pauses after a failure
  why: job/j
  objects: [{kind: Job, name: j, status: {failed: 1}}, *failed_worker]
  situation: job-pods
  says: [0 of 1 completions, exit code 7, the pause after a failure]
- rule: a Job is suspended
  why: job/j
  objects: [{kind: Job, name: j, spec: {suspend: true}}]
  situation: job-suspended
  says: [kubectl patch job/j]
- rule: a Job's pod is refused
  why: job/j
  objects: [{kind: Job, name: j}, {event: FailedCreate, about: Job/j, message: violates PodSecurity}]
  situation: job-cannot-create
  says: [violates PodSecurity]
- rule: a Job runs
  why: job/j
  objects: [{kind: Job, name: j, spec: {completions: 5}, status: {succeeded: 2, active: 1}}]
  situation: job-state
  says: [2 of 5 completions and 1 active pod]
- rule: a CronJob is held
  why: cj/c
  objects: [{kind: CronJob, name: c, deleted: 0, finalizers: [example.com/queue], spec: {schedule: "@daily"}}]
  situation: cron-held
  says: [example.com/queue]
- rule: a CronJob is suspended
  why: cj/c
  objects: [{kind: CronJob, name: c, spec: {schedule: "@daily", suspend: true}}]
  situation: cron-suspended
  says: [kubectl patch cronjob/c]
- rule: a CronJob's day never comes
  why: cj/c
  objects: [{kind: CronJob, name: c, spec: {schedule: "0 0 30 2 *"}}]
  situation: cron-never
  says: [no such day]
- rule: a CronJob's last Job still runs
  why: cj/c
  objects:
  - {kind: CronJob, name: c, age: 600, spec: {schedule: "* * * * *", concurrencyPolicy: Forbid},
     status: {active: [{name: c-1}]}}
  situation: cron-overdue
  says: [Job c-1 still runs]
- rule: a CronJob waits for its time
  why: cj/c
  objects: [{kind: CronJob, name: c, spec: {schedule: "@daily", timeZone: Asia/Tokyo}}]
  situation: cron-waits
  says: ["runs next at 2026-01-01T15:00:00Z"]
- rule: a CronJob whose zone this master lacks
  why: cj/c
  objects: [{kind: CronJob, name: c, spec: {schedule: "@daily", timeZone: Mars/Olympus}}]
  situation: cron-never
  says: [unknown time zone Mars/Olympus, tzdata-legacy]
