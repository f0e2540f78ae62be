# Pods that end, start and run. Objects are written short: fake_api.hpp.
- rule: a finalizer keeps a pod of which nothing runs
  why: pod/a
  objects: [{kind: Pod, name: a, deleted: -40, finalizers: [example.com/wait], status: {phase: Succeeded}}]
  situation: pod-held
  says: ["finalizer example.com/wait", "kubectl patch pod a", deleted by request]
- rule: the namespace's end is why a pod goes
  why: pod/a
  objects: [{kind: Pod, name: a, deleted: -40, finalizers: [x/y]}, {kind: Namespace, name: default,
      deleted: -50}]
  situation: pod-held
  says: ["its namespace default is being deleted"]
- rule: a pod is deleted on a node that does not answer
  why: pod/a
  objects:
  - {kind: Pod, name: a, deleted: -40, spec: {nodeName: n1}, status: {phase: Running}}
  - {kind: Node, name: n1, conditions: {Ready: [Unknown, NodeStatusUnknown,
      Kubelet stopped posting node status.]}}
  situation: pod-on-lost-node
  says: [its node n1 does not answer, Kubelet stopped posting, out-of-service]
- rule: a deleted pod uses its grace period
  why: pod/a
  objects:
  - {kind: Pod, name: a, deleted: 25, owner: ReplicaSet/web-1, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  - {event: SuccessfulDelete, about: ReplicaSet/web-1, message: "Deleted pod: a"}
  situation: pod-stopping
  says: [may take 25 s more, "still running: container main", "ReplicaSet web-1 has too many pods"]
- rule: a deleted pod waits until it has left the nodes' rules
  why: pod/a
  objects:
  - {kind: Pod, name: a, deleted: 27, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  - {event: WaitingForServiceRules, about: Pod/a, ago: 2, message: waiting for n2}
  situation: pod-awaits-rules
  says: [gets TERM only when, waiting for n2, endpointSyncLimit]
- rule: that wait is over
  why: pod/a
  objects:
  - {kind: Pod, name: a, deleted: 27, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  - {event: WaitingForServiceRules, about: Pod/a, ago: 2, message: waiting for n2}
  - {event: ServiceRulesConfirmed, about: Pod/a, ago: 2}
  situation: pod-stopping
  says: [may take 27 s more]
- rule: a deleted pod is past its grace period on a good node
  why: pod/a
  objects:
  - {kind: Pod, name: a, deleted: -100, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  - {event: FailedPreStopHook, about: Pod/a, message: PreStopHook failed}
  situation: pod-overdue
  says: ["should have ended 100s ago", PreStopHook failed]
- rule: a node short of memory evicts
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Failed, reason: Evicted,
      message: "The node was low on resource: memory."}}]
  situation: pod-evicted
  says: [was evicted by n1, "low on resource: memory"]
- rule: an active deadline ends a pod
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1, activeDeadlineSeconds: 3}, status: {phase: Failed,
      reason: DeadlineExceeded, message: Pod was active too long}}]
  situation: pod-deadline
  says: ["activeDeadlineSeconds, 3 s"]
- rule: a kubelet has no room for a pod that names it
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Failed, reason: OutOfcpu,
      message: "Node didn't have enough resource: cpu"}}]
  situation: pod-refused-by-node
  says: [refused by the kubelet of n1 (OutOfcpu), leave out spec.nodeName]
- rule: a kubelet refuses a pod whose selector does not fit
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Failed, reason: NodeAffinity,
      message: Predicate NodeAffinity failed}}]
  situation: pod-refused-by-node
  says: [label n1 as the pod's selector says]
- rule: the cluster ends a pod whose node is gone
  why: pod/a
  objects: [{kind: Pod, name: a, conditions: {DisruptionTarget: [True, DeletionByPodGC,
      "PodGC: node no longer exists"]}, spec: {nodeName: n1}, status: {phase: Failed}}]
  situation: pod-disrupted
  says: ["PodGC: node no longer exists"]
- rule: a container fails for good
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, restartPolicy: Never}, status: {phase: Failed,
      containerStatuses: [{name: main, state: {terminated: {exitCode: 7, reason: Error,
      startedAt: "2026-01-01T11:59:00Z", finishedAt: "2026-01-01T11:59:30Z"}}}]}}
  situation: pod-failed
  says: [container main ended with exit code 7, restartPolicy Never, "30s ago, after 30s",
      kubectl logs a -n default -c main]
- rule: a container without restarts needed too much memory
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1, restartPolicy: Never}, status: {phase: Failed,
      containerStatuses: [{name: main, state: {terminated: {exitCode: 137, reason: OOMKilled}}}]}}]
  situation: pod-failed
  says: [it needed more memory than it may have]
- rule: a pod has done its work
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Succeeded,
      containerStatuses: [{name: main, state: {terminated: {exitCode: 0, reason: Completed}}}]}}]
  situation: pod-succeeded
  says: [has done its work]
- rule: a pod names a node that does not exist
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n9}}]
  situation: pod-node-missing
  says: ["bound to node n9, which does not exist"]
- rule: the pod's node is not ready
  why: pod/a
  objects:
  - {kind: Pod, name: a, conditions: {Ready: [False]}, spec: {nodeName: n1,
      tolerations: [{key: node.kubernetes.io/unreachable, effect: NoExecute, tolerationSeconds: 300}]},
      status: {phase: Running}}
  - {kind: Node, name: n1, conditions: {Ready: [Unknown, NodeStatusUnknown,
      Kubelet stopped posting node status.]}}
  situation: pod-node-silent
  says: ["is on n1, which is not ready", troupe why node/n1, "for 300 s, then it is deleted"]
- rule: an image has another tag on the node
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: "hello:9"}]},
      status: {containerStatuses: [{name: main, state: {waiting: {reason: ImagePullBackOff,
      message: "Back-off pulling image \"hello:9\""}}}]}}
  - {kind: Node, name: n1, status: {images: [{names: ["docker.io/library/hello:1",
      "docker.io/library/hello:2"]}]}}
  - {event: Failed, about: Pod/a, message: "Failed to pull image \"hello:9\": not found", type: Warning}
  situation: pod-image
  says: ['cannot get the image "hello:9"', "n1 has docker.io/library/hello:1 and docker.io/library/hello:2",
      not found]
- rule: the image of a volume cannot be had
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, volumes: [{name: v, image: {reference: "data:1"}}]},
      status: {containerStatuses: [{name: main, state: {waiting: {reason: ImagePullBackOff,
      message: "Back-off pulling image \"data:1\""}}}]}}
  - {kind: Node, name: n1}
  situation: pod-image
  says: ['cannot get the image "data:1"']
- rule: a resize waits for room
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, conditions: {Ready: ["True"], PodResizePending: ["True", Deferred, no cpu]},
      status: {phase: Running, containerStatuses: [{name: main, ready: true, started: true, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  situation: pod-resizes
  says: [waits for room on n1, no cpu, --subresource resize]
- rule: an image may not be pulled
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: ErrImageNeverPull, message: x}}}]}}
  - {kind: Node, name: n1}
  situation: pod-image
  says: ["may not pull the image", n1 does not have it]
- rule: an image's name cannot be
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: "Hello World"}]},
      status: {containerStatuses: [{name: main, state: {waiting: {reason: InvalidImageName, message: x}}}]}}
  - {kind: Node, name: n1}
  situation: pod-image
  says: ['names an image that cannot be: "Hello World"']
- rule: an environment refers to a ConfigMap that is not there
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: x,
      envFrom: [{configMapRef: {name: settings}}]}]}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: CreateContainerConfigError, message: 'configmap "settings" not found'}}}]}}
  - {kind: Node, name: n1}
  situation: pod-config
  says: [there is no ConfigMap settings, create the ConfigMap settings in namespace default]
- rule: an environment refers to a key that is not there
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: x, env: [{name: A,
      valueFrom: {secretKeyRef: {name: s, key: k}}}]}]}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: CreateContainerConfigError,
      message: "couldn't find key k in Secret default/s"}}}]}}
  - {kind: Node, name: n1}
  - {kind: Secret, name: s}
  situation: pod-config
  says: [couldn't find key k]
- rule: a command is not in the image
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: RunContainerError,
      message: 'exec: "nope": executable file not found in $PATH'}}}]}}
  - {kind: Node, name: n1}
  situation: pod-command
  says: [its command is not in the image]
- rule: the runtime refuses a container for another reason
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: CreateContainerError, message: "invalid mount"}}}]}}
  - {kind: Node, name: n1}
  situation: pod-command
  says: [the runtime refuses it, invalid mount]
- rule: a postStart hook fails
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: PostStartHookError}}}]}}
  - {kind: Node, name: n1}
  - {event: FailedPostStartHook, about: Pod/a, message: "PostStartHook failed: exit code 1"}
  situation: pod-hook
  says: [its postStart hook fails]
- rule: a container is killed at its memory limit
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: x,
      resources: {limits: {memory: 32Mi}}}]}, status: {phase: Running, containerStatuses: [{name: main,
      restartCount: 4, state: {waiting: {reason: CrashLoopBackOff, message: "back-off 40s"}},
      lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}]}}
  - {kind: Node, name: n1}
  situation: pod-out-of-memory
  says: [needs more memory than container main may have (32Mi), started again 4 times, back-off 40s,
      raise resources.limits.memory]
- rule: a liveness probe kills a container
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: x,
      livenessProbe: {httpGet: {path: /healthz, port: 8080}}}]}, status: {phase: Running,
      containerStatuses: [{name: main, restartCount: 2, ready: false,
      state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 137, reason: Error}}}]}}
  - {kind: Node, name: n1}
  - {event: Killing, about: Pod/a, message: "Container main failed liveness probe, will be restarted"}
  - {event: Unhealthy, about: Pod/a, message: "Liveness probe failed: HTTP probe failed with statuscode: 500"}
  situation: pod-killed-by-probe
  says: ["fails its liveness probe: GET /healthz on port 8080", "statuscode: 500"]
- rule: a container fails again and again
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Running, containerStatuses: [{name: main,
      restartCount: 3, state: {waiting: {reason: CrashLoopBackOff, message: back-off}},
      lastState: {terminated: {exitCode: 1, reason: Error}}}]}}
  - {kind: Node, name: n1}
  situation: pod-crashes
  says: [container main fails with exit code 1, started again 3 times,
      kubectl logs a -n default -c main --previous]
- rule: a shell does not find its command
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Running, containerStatuses: [{name: main,
      restartCount: 1, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 127,
      reason: Error}}}]}}
  - {kind: Node, name: n1}
  situation: pod-crashes
  says: ["exit code 127: its command is not found"]
- rule: a container ends by itself and is started again
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Running, containerStatuses: [{name: main,
      restartCount: 5, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 0,
      reason: Completed}}}]}}
  - {kind: Node, name: n1}
  situation: pod-crashes
  says: [ends by itself, "restartPolicy: OnFailure or Never"]
- rule: an init container fails
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, initContainers: [{name: prepare, image: x}]},
      status: {initContainerStatuses: [{name: prepare, restartCount: 2,
      state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 3, reason: Error}}}],
      containerStatuses: [{name: main, state: {waiting: {reason: PodInitializing}}}]}}
  - {kind: Node, name: n1}
  situation: pod-crashes
  says: [init container prepare fails with exit code 3]
- rule: a volume's Secret is not there
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, volumes: [{name: keys, secret: {secretName: keys}}]},
      status: {containerStatuses: [{name: main, state: {waiting: {reason: ContainerCreating}}}]}}
  - {kind: Node, name: n1}
  - {event: FailedMount, about: Pod/a, message: 'secret "keys" not found', count: 4}
  situation: pod-volume
  says: [there is no Secret keys, 4 times]
- rule: a kind of volume is not supported
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {containerStatuses: [{name: main,
      state: {waiting: {reason: ContainerCreating}}}]}}
  - {kind: Node, name: n1}
  - {event: FailedMount, about: Pod/a, message: "volume disk: persistentVolumeClaim is not supported yet"}
  situation: pod-volume
  says: [persistentVolumeClaim is not supported yet]
- rule: the pod network fails
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}}
  - {kind: Node, name: n1}
  - {event: FailedCreatePodSandBox, about: Pod/a, message: "Failed to create pod sandbox: no addresses left"}
  situation: pod-sandbox
  says: [has no sandbox on n1, no addresses left]
- rule: an init container still runs
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, initContainers: [{name: wait, image: x}]},
      status: {initContainerStatuses: [{name: wait, state: {running: {startedAt: "2026-01-01T11:58:00Z"}}}],
      containerStatuses: [{name: main, state: {waiting: {reason: PodInitializing}}}]}}
  - {kind: Node, name: n1}
  situation: pod-init-runs
  says: ["init container wait, which runs for 2m"]
- rule: an image is being pulled
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {startTime: "2026-01-01T11:59:50Z",
      containerStatuses: [{name: main, state: {waiting: {reason: ContainerCreating}}}]}}
  - {kind: Node, name: n1}
  - {event: Pulling, about: Pod/a, message: 'Pulling image "hello:1"'}
  situation: pod-pulls
  says: [still getting its image]
- rule: a pod was given to its node a moment ago
  why: pod/a
  objects: [{kind: Pod, name: a, spec: {nodeName: n1}}, {kind: Node, name: n1}]
  situation: pod-starts
  says: ["given to n1, whose kubelet has not said anything"]
- rule: a startup probe has not passed
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1, containers: [{name: main, image: x,
      startupProbe: {exec: {command: [cat, /ready]}}}]}, status: {phase: Running,
      containerStatuses: [{name: main, started: false, ready: false,
      state: {running: {startedAt: "2026-01-01T11:59:50Z"}}}]}}
  - {kind: Node, name: n1}
  situation: pod-startup-probe
  says: ["startup probe yet: the command cat /ready", runs for 10s]
- rule: a readiness probe fails
  why: pod/a
  objects:
  - {kind: Pod, name: a, conditions: {Ready: [False, ContainersNotReady,
      "containers with unready status: [main]"]}, spec: {nodeName: n1, containers: [{name: main, image: x,
      readinessProbe: {tcpSocket: {port: 81}}}]}, status: {phase: Running, containerStatuses: [{name: main,
      started: true, ready: false, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  - {event: Unhealthy, about: Pod/a, message: "Readiness probe failed: connection refused"}
  situation: pod-unready
  says: ["fails its readiness probe: a connection to port 81", connection refused]
- rule: a readiness gate is open
  why: pod/a
  objects:
  - {kind: Pod, name: a, conditions: {ContainersReady: [True], Ready: [False, ReadinessGatesNotReady, x]},
      spec: {nodeName: n1, readinessGates: [{conditionType: example.com/ok}]}, status: {phase: Running,
      containerStatuses: [{name: main, started: true, ready: true, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  situation: pod-gate-open
  says: [nobody has set the condition example.com/ok]
- rule: a ready pod was restarted before
  why: pod/a
  objects:
  - {kind: Pod, name: a, conditions: {Ready: [True]}, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, started: true, ready: true, restartCount: 2, state: {running: {}},
      lastState: {terminated: {exitCode: 137, reason: OOMKilled, finishedAt: "2026-01-01T11:00:00Z"}}}]}}
  - {kind: Node, name: n1}
  situation: pod-restarted
  says: ["restarted 2 times, last because it needed more memory", 60m ago]
- rule: a ready pod is on the node that was chosen for it
  why: pod/a
  objects:
  - {kind: Pod, name: a, conditions: {Ready: [True]}, spec: {nodeName: n1}, status: {phase: Running,
      containerStatuses: [{name: main, started: true, ready: true, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  - {kind: Node, name: n2}
  - {kind: Node, name: n3, spec: {unschedulable: true}}
  - {event: Scheduled, about: Pod/a, message: Successfully assigned default/a to n1}
  situation: pod-ready
  says: [runs on n1 and is ready, Successfully assigned, n2 would do as well, "it could not be on n3: cordoned"]
- rule: a pod that shows nothing is told what it is not
  why: pod/a
  objects:
  - {kind: Pod, name: a, spec: {nodeName: n1}, status: {phase: Running, containerStatuses: [{name: main,
      started: true, ready: false, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  situation: ""
  says: [shows nothing that would explain it, "ruled out:", its node is ready, no readiness probe fails]
- rule: a pod that is not there has a near namesake
  why: pod/web-a
  objects: [{kind: Namespace, name: default}, {kind: Pod, name: web-b}, {kind: Pod, name: other}]
  situation: object-missing
  says: [does not exist, there is web-b]
  never: [other]
- rule: a pod that is gone has left events
  why: pod/web-a
  objects: [{kind: Namespace, name: default}, {event: Killing, about: Pod/web-a,
      message: Stopping container main}]
  situation: object-gone
  says: [does not exist any more, Stopping container main]
- rule: a namespace is not there
  why: pod/nowhere/a
  objects: [{kind: Namespace, name: default}]
  situation: object-missing
  says: [there is no namespace nowhere]
- rule: what may not be read is said
  why: pod/a
  forbidden: [pods]
  objects: []
  situation: object-unread
  says: [could not be read, 'pods is forbidden: User "eve"']
