# The steps are explained in stories_test.cpp.
- rule: no more pods run than completions are missing
  of: job
  spec: {completions: 3, parallelism: 2}
  steps: |
    pods p p; ready p; status {active: 2, ready: 1}; exit * 0; pods p; status {succeeded: 2}
    exit p 0; count pod 3; event Completed: Job completed
    status {succeeded: 3, active: null, completionTime: "2027-01-15T08:00:00Z"}
    status {conditions: [{type: SuccessCriteriaMet}, {type: Complete, reason: CompletionsReached}]}
- rule: a work queue starts no pod after its first success
  of: job
  spec: {parallelism: 2}
  steps: |
    exit p 0; pods p; status {conditions: null}; exit p 1; status {failed: 1, conditions: [{type: Complete}]}
- rule: pauses double until the backoff limit
  of: job
  spec: {backoffLimit: 2}
  steps: |
    exit p 1; wait 9; pods; wait 1; exit p 1; wait 19; pods; wait 1; exit p 1
    status {failed: 3, completionTime: null, conditions: [{type: Failed, reason: BackoffLimitExceeded}]}
- rule: a success ends the pause
  of: job
  spec: {completions: 3, parallelism: 2}
  steps: exit p 1; pods p; wait 1; exit p 0; pods p p
- rule: restarts in place count too
  of: job
  spec: {backoffLimit: 2, template: {spec: {restartPolicy: OnFailure}}}
  steps: |
    report p {containerStatuses: [{name: main, restartCount: 1}]}; pods p
    report p {containerStatuses: [{name: main, restartCount: 2}]}; pods p-; gone
    status {failed: 1, conditions: [{type: Failed, reason: BackoffLimitExceeded}]}
- rule: suspension costs no failure and starts the deadline anew
  of: job
  spec: {activeDeadlineSeconds: 100}
  steps: |
    wait 90; spec {suspend: true}; exit p- 143; gone; wait 500
    status {failed: null, conditions: [{type: Suspended, status: "True"}]}
    spec {suspend: false}; event Resumed: Job resumed; wait 99; pods p
    wait 1; status {terminating: 1, conditions: [{type: FailureTarget}]}; gone
    status {failed: 1, conditions: [{type: Failed, reason: DeadlineExceeded}]}
- rule: less parallelism stops the pod that has come least far
  of: job
  spec: {completionMode: Indexed, completions: 2, parallelism: 2}
  steps: |
    ready 1; spec {parallelism: 1}; pods 0- 1; status {failed: null}
- rule: a deleted pod has failed, however it ends
  of: job
  steps: |
    delete p; pods p p-; exit p- 0; status {failed: 1, succeeded: null}
- rule: a replacement may wait for the end
  of: job
  spec: {podReplacementPolicy: Failed}
  steps: |
    delete p; wait 20; pods p-; status {failed: null, terminating: 1}; exit p- 143; gone; pods p; status {failed: 1}
- rule: each index is done once, also when their number changes
  of: job
  spec: {completionMode: Indexed, completions: 5, parallelism: 2}
  steps: |
    has pod/1 {spec: {hostname: w-1, containers: [{env: [{name: JOB_COMPLETION_INDEX}]}]}}
    exit 1 0; exit 2 0; exit 3 0; pods 0 4; status {completedIndexes: 1-3, succeeded: 3}
    spec {completions: 2}; pods 0 4-; gone; exit 0 0
    status {completedIndexes: "0,1", succeeded: 2, failed: null, conditions: [{type: Complete}]}
- rule: an index has failures and pauses of its own
  of: job
  spec: {completionMode: Indexed, completions: 3, parallelism: 2, backoffLimitPerIndex: 1}
  steps: |
    exit 1 1; pods 0 2; exit * 0; pods; wait 10
    has pod/1 {metadata: {annotations: {batch.kubernetes.io/job-index-failure-count: "1"}}}; exit 1 1
    status {failed: 2, failedIndexes: "1", completedIndexes: "0,2", conditions: [{type: Failed, reason: FailedIndexes}]}
- rule: an index remembers a failure whose pod was deleted
  of: job
  spec: {completionMode: Indexed, completions: 1, backoffLimitPerIndex: 1}
  steps: |
    delete 0; gone; wait 10; pods 0; exit 0 1; status {failed: 2, failedIndexes: "0"}
- rule: a deleted pod is not held for a successor that is refused
  of: job
  refused: true
  spec:
    {completionMode: Indexed, completions: 1, backoffLimitPerIndex: 1, template: {spec: {serviceAccountName: robot}}}
  steps: |
    put account/robot {}; wait 1; drop account/robot; delete 0; gone; count pod 1
    wait 12; count pod 0; status {failed: 1}
- rule: a rule fails indexes at once, and too many fail the Job
  of: job
  spec:
    {completionMode: Indexed, completions: 3, parallelism: 3, backoffLimitPerIndex: 5, maxFailedIndexes: 1,
     podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: NotIn, values: [1]}}]}}
  steps: |
    exit 0 7; wait 60; pods 1 2; exit 2 7; pods 1-; gone
    status {failedIndexes: "0,2", conditions: [{type: Failed, reason: MaxFailedIndexesExceeded}]}
- rule: the first rule that matches a failure decides
  of: job
  spec:
    podFailurePolicy:
      rules:
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
      - {action: FailJob, onExitCodes: {containerName: main, operator: In, values: [42]}}
  steps: |
    report p {conditions: [{type: DisruptionTarget, status: "True"}]}; exit p 42; status {failed: null}
    wait 10; exit p 1; wait 20; exit p 42; event failed with exit code 42 matching FailJob rule at index 1
    status {failed: 2, conditions: [{type: Failed, reason: PodFailurePolicy}]}
- rule: a success policy ends the rest, which does not count
  of: job
  spec:
    {completionMode: Indexed, completions: 4, parallelism: 4,
     successPolicy: {rules: [{succeededIndexes: 1-3, succeededCount: 2}]}}
  steps: |
    exit 0 0; exit 1 0; pods 2 3; exit 3 0; pods 2-; status {completionTime: null}; exit 2- 143
    status {succeeded: 3, failed: null, conditions: [{type: Complete, reason: SuccessPolicy}]}
- rule: a pod is adopted with the finalizer, and released without
  of: job
  steps: |
    put pod/p {metadata: {ownerReferences: null}}; pods p
    has pod/p {metadata: {ownerReferences: [{name: w}], finalizers: [batch.kubernetes.io/job-tracking]}}
    put pod/p {metadata: {labels: null}}; pods p p
    drop job/w; delete *; gone; count pod 0
- rule: a Job is removed after its time, which may be prolonged
  of: job
  spec: {ttlSecondsAfterFinished: 30}
  steps: |
    wait 100; exit p 0; wait 29; spec {ttlSecondsAfterFinished: 60}; wait 30
    has job/w {metadata: {deletionTimestamp: null}}; wait 1; has job/w {metadata: {finalizers: [foregroundDeletion]}}
- rule: another controller's Job is left alone
  of: job
  spec: {managedBy: example.com/queue}
  steps: |
    pods; status {startTime: null}
- rule: the largest numbers cost nothing
  of: job
  spec: {completionMode: Indexed, completions: 2147483647, activeDeadlineSeconds: 9223372036854775807}
  steps: exit 0 0; wait 100; pods 1
- rule: a Job's pod that is refused is told of
  of: job
  refused: true
  spec: {template: {spec: {serviceAccountName: robot}}}
  steps: |
    wait 1; event FailedCreate: Error creating: pods; put account/robot {}; wait 1; pods p
