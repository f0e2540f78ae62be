# The steps are explained in stories_test.cpp. The clock starts in minute 30000000.
- rule: Jobs come on time and may overlap
  of: cron
  steps: |
    wait 59; count job 0; wait 1; has job/w-30000001 {metadata: {labels: {app: w}}}; wait 60
    status {lastScheduleTime: "2027-01-15T08:02:00Z", active: [{name: w-30000001}, {name: w-30000002}]}
    drop job/w-30000002; count job 1; event MissingJob
- rule: a forbidden run is made up for when the last has ended
  of: cron
  spec: {concurrencyPolicy: Forbid}
  steps: |
    wait 190; count job 1; event JobAlreadyActive; exit p 0; count job 2; event SawCompletedJob
    status {active: [{name: w-30000003}], lastSuccessfulTime: "2027-01-15T08:03:10Z"}
- rule: a run replaces the last
  of: cron
  spec: {concurrencyPolicy: Replace}
  steps: |
    wait 120; has job/* {metadata: {name: w-30000002}}
- rule: a suspended schedule makes up for its latest time
  of: cron
  spec: {suspend: true}
  steps: |
    wait 300; count job 0; spec {suspend: false}; has job/* {metadata: {name: w-30000005}}
- rule: after a year without a master one Job is made
  of: cron
  steps: |
    jump 31536000; wait 1; has job/* {metadata: {name: w-30525600}}; event TooManyMissedTimes
- rule: a run later than its deadline is dropped
  of: cron
  spec: {startingDeadlineSeconds: 10}
  steps: jump 71; wait 1; count job 0; event MissSchedule; jump 57; wait 1; count job 1
- rule: the newest Jobs of each end are kept
  of: cron
  spec: {successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 0, jobTemplate: {spec: {backoffLimit: 0}}}
  steps: |
    wait 60; exit p 0; wait 60; exit p 0; wait 60; exit p 1; has job/* {metadata: {name: w-30000002}}
- rule: the schedule is read in its zone
  of: cron
  spec: {schedule: "35 13 * * *", timeZone: Asia/Kolkata}
  steps: wait 299; count job 0; wait 1; count job 1
- rule: a day that never comes is told of
  of: cron
  spec: {schedule: "0 0 30 2 *"}
  steps: count job 0; event InvalidSchedule
- rule: a zone that this master lacks is told of
  of: cron
  spec: {timeZone: Europe/Berlin}
  seen_as: {Europe/Berlin: Mars/Olympus}
  steps: wait 61; count job 0; event UnknownTimeZone
