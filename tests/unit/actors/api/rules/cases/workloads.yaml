# Kinds that make pods, and what scales and keeps them.
- rule: a deployment's replicas are not negative
  of: deployment
  set: {/spec/replicas: -1}
  says: 'spec.replicas: Invalid value: -1: {least0}'
- rule: a deployment's pods are not ready before they are
  of: deployment
  set: {/spec/minReadySeconds: -1}
  says: 'spec.minReadySeconds: Invalid value: -1: {least0}'
- rule: a deployment's history is not negative
  of: deployment
  set: {/spec/revisionHistoryLimit: -1}
  says: 'spec.revisionHistoryLimit: Invalid value: -1: {least0}'
- rule: a deployment selects something
  of: deployment
  set: {/spec/selector: {}}
  says: 'spec.selector: Invalid value: {}: empty selector is invalid for deployment'
- rule: a deployment selects its own pods
  of: deployment
  set: {/spec/template/metadata/labels: {app: other}}
  says: >-
    spec.template.metadata.labels: Invalid value: {"app":"other"}: `selector` does not match template `labels`
- rule: a deployment's pods run for ever
  of: deployment
  set: {/spec/template/spec/restartPolicy: Never}
  says: 'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"'
- rule: a deployment's pods have no deadline
  of: deployment
  set: {/spec/template/spec/activeDeadlineSeconds: 5}
  says: >-
    spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in ReplicaSet is not Supported
- rule: a deployment rolls or recreates
  of: deployment
  set: {/spec/strategy: {type: Swap}}
  says: 'spec.strategy.type: Unsupported value: "Swap": supported values: "Recreate", "RollingUpdate"'
- rule: a deployment that recreates does not roll
  of: deployment
  set: {/spec/strategy: {type: Recreate, rollingUpdate: {maxSurge: 1}}}
  says: >-
    spec.strategy.rollingUpdate: Forbidden: may not be specified when strategy `type` is 'Recreate'
- rule: a rolling update moves
  of: deployment
  set: {/spec/strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 0}}}
  says: >-
    spec.strategy.rollingUpdate.maxUnavailable: Invalid value: 0: may not be 0 when `maxSurge` is 0
- rule: a share is a percentage
  of: deployment
  set: {/spec/strategy: {rollingUpdate: {maxSurge: x%}}}
  says: 'spec.strategy.rollingUpdate.maxSurge: Invalid value: "x%": {percent}'
- rule: not more than all pods are unavailable
  of: deployment
  set: {/spec/strategy: {rollingUpdate: {maxUnavailable: 101%}}}
  says: 'spec.strategy.rollingUpdate.maxUnavailable: Invalid value: "101%": must not be greater than 100%'
- rule: a surge is not negative
  of: deployment
  set: {/spec/strategy: {rollingUpdate: {maxSurge: -1}}}
  says: 'spec.strategy.rollingUpdate.maxSurge: Invalid value: -1: {least0}'
- rule: progress is expected after pods are ready
  of: deployment
  set: {/spec/minReadySeconds: 10, /spec/progressDeadlineSeconds: 10}
  says: 'spec.progressDeadlineSeconds: Invalid value: 10: must be greater than minReadySeconds'
- rule: a template's containers are checked where they stand
  of: deployment
  set: {/spec/template/spec/containers/0/image: null}
  says: 'spec.template.spec.containers[0].image: Required value'
- rule: a selector's In has values
  of: deployment
  set: {/spec/selector/matchExpressions: [{key: app, operator: In}]}
  says: >-
    spec.selector.matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'
- rule: a deployment's selector stays
  of: deployment
  then: {/spec/selector/matchLabels/app: z, /spec/template/metadata/labels/app: z}
  says: 'spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: {fixed}'
- rule: a replica set's replicas are not negative
  of: replica set
  set: {/spec/replicas: -1}
  says: 'spec.replicas: Invalid value: -1: {least0}'
- rule: a replica set selects its own pods
  of: replica set
  set: {/spec/template/metadata/labels: {app: other}}
  says: >-
    spec.template.metadata.labels: Invalid value: {"app":"other"}: `selector` does not match template `labels`
- rule: a replica set's selector stays
  of: replica set
  then: {/spec/selector/matchLabels/app: z, /spec/template/metadata/labels/app: z}
  says: 'spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: {fixed}'
- rule: a replication controller's replicas are not negative
  of: controller
  set: {/spec/replicas: -1}
  says: 'spec.replicas: Invalid value: -1: {least0}'
- rule: a replication controller selects its own pods
  of: controller
  set: {/spec/selector: {app: other}}
  says: >-
    spec.template.metadata.labels: Invalid value: {"app":"x"}: `selector` does not match template `labels`
- rule: a daemon set selects its own pods
  of: daemon set
  set: {/spec/template/metadata/labels: {app: other}}
  says: >-
    spec.template.metadata.labels: Invalid value: {"app":"other"}: `selector` does not match template `labels`
- rule: a daemon set replaces the old pod first or the new one
  of: daemon set
  set: {/spec/updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}
  says: >-
    spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero
- rule: a daemon set's update moves
  of: daemon set
  set: {/spec/updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 0}}}
  says: >-
    spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0
- rule: a daemon set's selector stays
  of: daemon set
  then: {/spec/selector/matchLabels/app: z, /spec/template/metadata/labels/app: z}
  says: 'spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: {fixed}'
- rule: a stateful set's replicas are not negative
  of: stateful set
  set: {/spec/replicas: -1}
  says: 'spec.replicas: Invalid value: -1: {least0}'
- rule: a stateful set's partition is not negative
  of: stateful set
  set: {/spec/updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: -1}}}
  says: 'spec.updateStrategy.rollingUpdate.partition: Invalid value: -1: {least0}'
- rule: a stateful set counts from no negative number
  of: stateful set
  set: {/spec/ordinals: {start: -1}}
  says: 'spec.ordinals.start: Invalid value: -1: {least0}'
- rule: a stateful set's pods run for ever
  of: stateful set
  set: {/spec/template/spec/restartPolicy: OnFailure}
  says: 'spec.template.spec.restartPolicy: Unsupported value: "OnFailure": supported values: "Always"'
- rule: little of a stateful set changes
  of: stateful set
  then: {/spec/serviceName: z}
  says: >-
    spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template',
    'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are
    forbidden
# jobs
- rule: a job's pods end
  of: job
  set: {/spec/template/spec/restartPolicy: Always}
  says: 'spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"'
- rule: a job's parallelism is not negative
  of: job
  set: {/spec/parallelism: -1}
  says: 'spec.parallelism: Invalid value: -1: {least0}'
- rule: a job's completions are not negative
  of: job
  set: {/spec/completions: -1}
  says: 'spec.completions: Invalid value: -1: {least0}'
- rule: a job's failures are not negative
  of: job
  set: {/spec/backoffLimit: -1}
  says: 'spec.backoffLimit: Invalid value: -1: {least0}'
- rule: a job's deadline is not negative
  of: job
  set: {/spec/activeDeadlineSeconds: -1}
  says: 'spec.activeDeadlineSeconds: Invalid value: -1: {least0}'
- rule: a job's time after its end is not negative
  of: job
  set: {/spec/ttlSecondsAfterFinished: -1}
  says: 'spec.ttlSecondsAfterFinished: Invalid value: -1: {least0}'
- rule: an indexed job has completions
  of: job
  set: {/spec/completionMode: Indexed, /spec/parallelism: 2}
  says: 'spec.completions: Required value: when completion mode is Indexed'
- rule: a job's completion mode is one of two
  of: job
  set: {/spec/completionMode: Sorted}
  says: 'spec.completionMode: Unsupported value: "Sorted": supported values: "Indexed", "NonIndexed"'
- rule: an indexed job runs at most 100000 pods at once
  of: job
  set: {/spec/completionMode: Indexed, /spec/completions: 200000, /spec/parallelism: 100001}
  says: >-
    spec.parallelism: Invalid value: 100001: must be less than or equal to 100000 when completion mode is Indexed
- rule: failures by index need indexes
  of: job
  set: {/spec/backoffLimitPerIndex: 1}
  says: 'spec.backoffLimitPerIndex: Invalid value: 1: requires indexed completion mode'
- rule: failed indexes need failures by index
  of: job
  set: {/spec/completionMode: Indexed, /spec/completions: 3, /spec/maxFailedIndexes: 1}
  says: 'spec.backoffLimitPerIndex: Required value: when maxFailedIndexes is specified'
- rule: no more indexes fail than there are
  of: job
  set: {/spec/completionMode: Indexed, /spec/completions: 3, /spec/backoffLimitPerIndex: 1, /spec/maxFailedIndexes: 4}
  says: 'spec.maxFailedIndexes: Invalid value: 4: must be less than or equal to completions'
- rule: a failure policy is for pods that never restart
  of: job
  set:
    /spec/template/spec/restartPolicy: OnFailure
    /spec/podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [1]}}]}
  says: >-
    spec.template.spec.restartPolicy: Invalid value: "OnFailure": only "Never" is supported when podFailurePolicy
    is specified
- rule: a failure policy's rule says when it holds
  of: job
  set: {/spec/podFailurePolicy: {rules: [{action: FailJob}]}}
  says: >-
    spec.podFailurePolicy.rules[0]: Invalid value: specifying one of OnExitCodes and OnPodConditions is required
- rule: a failure policy's rule holds for one reason
  of: job
  set:
    /spec/podFailurePolicy:
      rules:
      - action: FailJob
        onExitCodes: {operator: In, values: [1]}
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
  says: >-
    spec.podFailurePolicy.rules[0]: Invalid value: specifying both OnExitCodes and OnPodConditions is not supported
- rule: exit codes are in order
  of: job
  set: {/spec/podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [2, 1]}}]}}
  says: 'spec.podFailurePolicy.rules[0].onExitCodes.values: Invalid value: [2,1]: must be ordered'
- rule: success is no failure's exit code
  of: job
  set: {/spec/podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [0]}}]}}
  says: >-
    spec.podFailurePolicy.rules[0].onExitCodes.values[0]: Invalid value: 0: must not be 0 for the In operator
- rule: an exit code stands once
  of: job
  set: {/spec/podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [1, 1]}}]}}
  says: 'spec.podFailurePolicy.rules[0].onExitCodes.values[1]: Duplicate value: 1'
- rule: an exit code is a container's of the pod
  of: job
  set:
    /spec/podFailurePolicy:
      rules: [{action: FailJob, onExitCodes: {containerName: other, operator: In, values: [1]}}]
  says: >-
    spec.podFailurePolicy.rules[0].onExitCodes.containerName: Invalid value: "other": must be one of the container
    or initContainer names in the pod template
- rule: an index fails where failures are counted by index
  of: job
  set: {/spec/podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [1]}}]}}
  says: >-
    spec.podFailurePolicy.rules[0].action: Invalid value: "FailIndex": requires the backoffLimitPerIndex to be set
- rule: a job's completion mode stays
  of: job
  then: {/spec/completionMode: Indexed}
  says: 'spec.completionMode: Invalid value: "Indexed": {fixed}'
- rule: a job's completions stay
  of: job
  then: {/spec/completions: 5}
  says: 'spec.completions: Invalid value: 5: {fixed}'
- rule: a cron job has a schedule of five fields
  of: cron job
  set: {/spec/schedule: "* * * *"}
  says: 'spec.schedule: Invalid value: "* * * *": expected exactly 5 fields, found 4: [* * * *]'
- rule: a cron job's schedule is not empty
  of: cron job
  set: {/spec/schedule: ""}
  says: 'spec.schedule: Required value'
- rule: a cron job's time zone stands in its own field
  of: cron job
  set: {/spec/schedule: "TZ=UTC * * * * *"}
  says: >-
    spec.schedule: Invalid value: "TZ=UTC * * * * *": cannot use TZ or CRON_TZ in schedule, use timeZone field
    instead
- rule: a cron job's time zone is named
  of: cron job
  set: {/spec/timeZone: Local}
  says: >-
    spec.timeZone: Invalid value: "Local": timeZone must be an explicit time zone as defined in
    https://www.iana.org/time-zones
- rule: a cron job's jobs overlap, wait or replace
  of: cron job
  set: {/spec/concurrencyPolicy: Queue}
  says: >-
    spec.concurrencyPolicy: Unsupported value: "Queue": supported values: "Allow", "Forbid", "Replace"
- rule: a cron job keeps no negative number of jobs
  of: cron job
  set: {/spec/failedJobsHistoryLimit: -1}
  says: 'spec.failedJobsHistoryLimit: Invalid value: -1: {least0}'
- rule: a cron job's deadline is not negative
  of: cron job
  set: {/spec/startingDeadlineSeconds: -1}
  says: 'spec.startingDeadlineSeconds: Invalid value: -1: {least0}'
- rule: a cron job's pods end
  of: cron job
  set: {/spec/jobTemplate/spec/template/spec/restartPolicy: Always}
  says: >-
    spec.jobTemplate.spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never"
- rule: a cron job's jobs select their own pods
  of: cron job
  set: {/spec/jobTemplate/spec/manualSelector: true}
  says: >-
    spec.jobTemplate.spec.manualSelector: Unsupported value: true: supported values: "nil", "false"
# scaling and keeping
- rule: an autoscaler keeps at least one pod
  of: autoscaler
  set: {/spec/minReplicas: 0}
  says: 'spec.minReplicas: Invalid value: 0: must be greater than or equal to 1'
- rule: an autoscaler's most is not less than its least
  of: autoscaler
  set: {/spec/minReplicas: 5}
  says: 'spec.maxReplicas: Invalid value: 3: must be greater than or equal to `minReplicas`'
- rule: an autoscaler's most is positive
  of: autoscaler
  set: {/spec/maxReplicas: 0}
  says: 'spec.maxReplicas: Invalid value: 0: must be greater than 0'
- rule: an autoscaler scales a kind
  of: autoscaler
  set: {/spec/scaleTargetRef/kind: ""}
  says: 'spec.scaleTargetRef.kind: Required value'
- rule: an autoscaler scales something with a name
  of: autoscaler
  set: {/spec/scaleTargetRef/name: ""}
  says: 'spec.scaleTargetRef.name: Required value'
- rule: a metric says where it comes from
  of: autoscaler
  set: {/spec/metrics: [{type: Resource}]}
  says: >-
    spec.metrics[0].resource: Required value: must populate information for the given metric source
- rule: a target is a utilization, a value or an average
  of: autoscaler
  set: {/spec/metrics: [{type: Resource, resource: {name: cpu, target: {type: Half, averageUtilization: 5}}}]}
  says: >-
    spec.metrics[0].resource.target.type: Invalid value: "Half": must be either Utilization, Value, or AverageValue
- rule: a resource's target is an average
  of: autoscaler
  set: {/spec/metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization}}}]}
  says: >-
    spec.metrics[0].resource.target.averageUtilization: Required value: must set either a target raw value or a
    target utilization
- rule: a target's utilization is positive
  of: autoscaler
  set: {/spec/metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 0}}}]}
  says: >-
    spec.metrics[0].resource.target.averageUtilization: Invalid value: 0: must be greater than 0
- rule: a target has one amount
  of: autoscaler
  set:
    /spec/metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: 5, averageValue: "1"}}
  says: >-
    spec.metrics[0].resource.target.averageValue: Forbidden: may not set both a target raw value and a target
    utilization
- rule: a metric of pods has a name
  of: autoscaler
  set: {/spec/metrics: [{type: Pods, pods: {metric: {name: ""}, target: {type: AverageValue, averageValue: "1"}}}]}
  says: 'spec.metrics[0].pods.metric.name: Required value: must specify a metric name'
- rule: scaling looks back for an hour at most
  of: autoscaler
  set: {/spec/behavior: {scaleDown: {stabilizationWindowSeconds: 3601}}}
  says: >-
    spec.behavior.scaleDown.stabilizationWindowSeconds: Invalid value: 3601: must be less than or equal to 3600
- rule: a scaling policy's step is positive
  of: autoscaler
  set: {/spec/behavior: {scaleUp: {policies: [{type: Pods, value: 0, periodSeconds: 5}]}}}
  says: 'spec.behavior.scaleUp.policies[0].value: Invalid value: 0: must be greater than zero'
- rule: a scaling policy's period is half an hour at most
  of: autoscaler
  set: {/spec/behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 1801}]}}}
  says: >-
    spec.behavior.scaleUp.policies[0].periodSeconds: Invalid value: 1801: must be less than or equal to 1800
- rule: a budget is not above all pods
  of: budget
  set: {/spec/minAvailable: 101%}
  says: 'spec.minAvailable: Invalid value: "101%": must not be greater than 100%'
- rule: a budget is not negative
  of: budget
  set: {/spec/minAvailable: -1}
  says: 'spec.minAvailable: Invalid value: -1: {least0}'
- rule: a budget is a number or a percentage
  of: budget
  set: {/spec/minAvailable: many}
  says: 'spec.minAvailable: Invalid value: "many": {percent}'
- rule: a stateful set mounts its own claims, and no others
  of: stateful set
  set:
    /spec/volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
    /spec/template/spec/containers/0/volumeMounts: [{name: data, mountPath: /a}, {name: other, mountPath: /b}]
  says: 'spec.template.spec.containers[0].volumeMounts[1].name: Not found: "other"'
- rule: a stateful set's update moves
  of: stateful set
  set: {/spec/updateStrategy: {rollingUpdate: {maxUnavailable: 0}}}
  says: 'spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: 0: cannot be 0'
- rule: a cron job's time zone exists
  of: cron job
  set: {/spec/timeZone: Mars/Olympus}
  says: 'spec.timeZone: Invalid value: "Mars/Olympus": unknown time zone Mars/Olympus'
- rule: a success policy names indexes that the job has
  of: job
  set: {/spec/completionMode: Indexed, /spec/completions: 2, /spec/successPolicy: {rules: [{succeededIndexes: 0-2}]}}
  says: >-
    spec.successPolicy.rules[0].succeededIndexes: Invalid value: "0-2": error parsing succeededIndexes: too large
    index: "2"
- rule: a success policy can be met
  of: job
  set: {/spec/completionMode: Indexed, /spec/completions: 2, /spec/successPolicy: {rules: [{succeededCount: 3}]}}
  says: >-
    spec.successPolicy.rules[0].succeededCount: Invalid value: 3: must be less than or equal to 2 (the number of
    specified completions)
- rule: an indexed job's name makes hostnames
  of: job
  set: {/metadata/name: a.b, /spec/completionMode: Indexed, /spec/completions: 2}
  says: 'metadata.name: Invalid value: "a.b": will not able to create pod with invalid DNS label: a.b-1'
