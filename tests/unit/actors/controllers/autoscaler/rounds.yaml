# An autoscaler (1 to 100 replicas, 50 % of cpu, unless `spec` says otherwise) of a Deployment, round by round.
#   pods      each requests 100m in its container `main`, has long been ready and uses so much; null: no figures.
#             As an object: `uses`, and a merge patch of the Pod as `pod`, of its PodMetrics as `figures`.
#   replicas  before the first round; else as many as pods
#   serves    further answers, by the end of their path
#   value     of the external metric `queue`
#   want      replicas afterwards;  says: parts of status and events;  then: later rounds, `at` seconds
# The time of day is 01:00:00. The setting's window of stabilization is 0, or `window` seconds.
- {rule: twice the target is twice the pods, pods: [100m, 100m], want: 4,
   says: ['New size: 4; reason: cpu resource utilization (percentage of request) above target', '"averageUtilization":100,"averageValue":"100m"']}
- {rule: less load is fewer pods, pods: [20m, 20m, 20m, 20m], want: 2, says: [All metrics below target]}
- {rule: a tenth is tolerated, pods: [55m, 55m], want: 2, says: [DesiredWithinRange]}
- {rule: its own tolerance, spec: {behavior: {scaleUp: {tolerance: 10m}}}, pods: [52m, 52m], want: 3}
- {rule: pods without figures are idle on the way up, pods: [90m, null], want: 2}
- {rule: and busy on the way down, pods: [10m, 10m, 10m, null], want: 3}
- {rule: pending pods are idle on the way up, pods: [140m, {pod: {status: {phase: Pending}}}, {pod: {status: {phase: Pending}}}], want: 3}
- {rule: pods that end do not count, replicas: 1, want: 1,
   pods: [50m, {uses: 900m, pod: {status: {phase: Failed}}}, {uses: 900m, pod: {metadata: {deletionTimestamp: '1970-01-01T01:00:00Z'}}}]}
- {rule: the processor time of starting does not count, want: 2,
   pods: [50m, {uses: 900m, pod: {status: {startTime: '1970-01-01T00:59:00Z', conditions: [{type: Ready, status: 'True', lastTransitionTime: '1970-01-01T00:59:55Z'}]}}}]}
- {rule: a pod that load made unready counts, want: 4,
   pods: [50m, {uses: 150m, pod: {status: {conditions: [{type: Ready, status: 'False', lastTransitionTime: '1970-01-01T00:59:55Z'}]}}}]}
- {rule: utilization needs requests, pods: [{uses: 900m, pod: {spec: {initContainers: [{name: side, restartPolicy: Always}]}}}], want: 1,
   says: [FailedGetResourceMetric, 'failed to get cpu utilization: missing request for cpu in container side of Pod p0']}
- {rule: requests of the whole pod, pods: [{uses: 100m, pod: {spec: {resources: {requests: {cpu: 200m}}}}}], want: 1}
- {rule: a request of nothing, pods: [{uses: 100m, pod: {spec: {resources: {requests: {cpu: '0'}}}}}], want: 1, says: [request 0 of cpu]}
- {rule: no figures at all, pods: [null, null], want: 2, says: [no metrics returned from resource metrics API]}
- rule: one container's memory
  spec: {metrics: [{type: ContainerResource, containerResource: {name: memory, container: main, target: {type: AverageValue, averageValue: 1Mi}}}]}
  pods: [{uses: 1m, figures: {containers: [{name: main, usage: {memory: 3Mi}}, {name: side, usage: {memory: 1Gi}}]}}]
  want: 3
- rule: a metric of pods, from an older adapter
  spec: {metrics: [{type: Pods, pods: {metric: {name: qps, selector: {matchLabels: {verb: GET}}}, target: {type: AverageValue, averageValue: '10'}}}]}
  pods: [null]
  serves: {'v1beta1/namespaces/ns/pods/*/qps?metricLabelSelector=verb%3DGET&labelSelector=app%3Dweb': {items: [{describedObject: {name: p0}, value: '25'}]}}
  want: 3
- rule: a metric of an object
  spec: {metrics: [{type: Object, object: {describedObject: {apiVersion: apps/v1, kind: Deployment, name: front}, metric: {name: qps}, target: {type: Value, value: '10'}}}]}
  pods: [null, null]
  serves: {'v1beta2/namespaces/ns/deployments.apps/front/qps?metricLabelSelector=': {items: [{value: '15'}]}}
  want: 3
  says: ['"current":{"value":"15"}']
- rule: external series are added up
  spec: {metrics: [&queue {type: External, external: {metric: {name: queue}, target: {type: AverageValue, averageValue: '1'}}}]}
  pods: [null]
  serves: {'queue?labelSelector=': {items: [{value: '1'}, {value: '2'}]}}
  want: 3
- {rule: an adapter's nonsense, spec: {metrics: [*queue]}, replicas: 2, value: [7], want: 2, says: [FailedGetExternalMetric]}
- {rule: a name that is a path, spec: {metrics: [{type: External, external: {metric: {name: ../queue}, target: {averageValue: '1'}}}]}, replicas: 2, value: 4, want: 2, says: [may not be]}
- rule: the largest of several wins; while one is broken none are taken away
  spec: {metrics: [*queue, {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}]}
  pods: [100m]
  value: 3
  want: 3
  then: [{pods: [null], value: 1, want: 3, says: [1 invalid out of 2]}, {pods: [null], value: 5, want: 5}]
- {rule: without behavior to four or twice as many, spec: {metrics: [*queue], maxReplicas: 10}, replicas: 1, value: 9E, want: 4, says: [ScaleUpLimit],
   then: [{value: 99, want: 8}, {value: 99, want: 10, says: [TooManyReplicas]}, {value: 0, want: 1, says: [TooFewReplicas]}]}
- {rule: the highest recommendation of the window holds, window: 300, spec: {metrics: [*queue]}, replicas: 8, value: 1, want: 8, says: [ScaleDownStabilized],
   then: [{at: 100, value: 5, want: 8}, {at: 300, value: 1, want: 5}, {at: 400, value: 1, want: 1}]}
- {rule: a window on the way up, spec: {metrics: [*queue], behavior: {scaleUp: {stabilizationWindowSeconds: 60}}}, replicas: 1, value: 5, want: 1, says: [ScaleUpStabilized],
   then: [{at: 30, value: 3, want: 1}, {at: 60, value: 5, want: 3}]}
- rule: the policy that allows most, once in its period
  spec: {metrics: [*queue], behavior: {scaleDown: {policies: &both [{type: Pods, value: 4, periodSeconds: 60}, {type: Percent, value: 10, periodSeconds: 60}]}}}
  replicas: 80
  value: 10
  want: 72
  then: [{at: 59, value: 10, want: 72, says: [ScaleDownLimit]}, {at: 60, value: 10, want: 64}]
- {rule: the policy that allows least, spec: {metrics: [*queue], behavior: {scaleUp: {selectPolicy: Min, policies: *both}}}, replicas: 11, value: 99, want: 13}
- {rule: a direction that is disabled, spec: {metrics: [*queue], behavior: {scaleDown: {selectPolicy: Disabled}}}, replicas: 5, value: 1, want: 5}
- {rule: zero replicas switch it off, replicas: 0, want: 0, says: [ScalingDisabled]}
- {rule: the minimum needs no metric, spec: {minReplicas: 3}, replicas: 1, want: 3, says: [below Spec.MinReplicas]}
- {rule: a version that is no longer served, spec: {scaleTargetRef: {apiVersion: apps/v1beta1}}, replicas: 101, want: 100}
- {rule: an unknown kind, spec: {scaleTargetRef: {kind: Ship}}, replicas: 101, want: 101, says: [FailedGetScale, 'no matches for kind "Ship" in group "apps"']}
- {rule: a target outside of namespaces, replicas: 101, serves: {/scale: {spec: {replicas: 101}}}, want: 101, says: [not in the namespace]}
- {rule: a target without selector, replicas: 1, serves: {/scale: {metadata: {namespace: ns}, spec: {replicas: 1}}}, want: 1, says: [InvalidSelector]}
- {rule: somebody else scaled meanwhile, replicas: 2, serves: {/scale: {metadata: {namespace: ns}, spec: {replicas: 101}}}, want: 2, says: [FailedUpdateScale]}
- {rule: two autoscalers of the same pods, rival: app, pods: [100m], want: 1, says: [AmbiguousSelector]}
