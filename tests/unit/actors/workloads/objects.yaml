# The specs that stories start from.
sts: &set
  selector: {matchLabels: {app: w}}
  template:
    metadata: {labels: {app: w}}
    spec: {containers: [{name: main, image: "a:1"}]}
ds: *set
deploy: *set
job: &job
  template:
    spec: {restartPolicy: Never, containers: [{name: main, image: "a:1"}]}
cron:
  schedule: "* * * * *"
  jobTemplate: {metadata: {labels: {app: w}}, spec: *job}
