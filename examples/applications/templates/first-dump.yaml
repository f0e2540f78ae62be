{{- /* The claim `dumps` is bound when a pod first uses it, and `helm --wait` waits for that. */ -}}
{{- $nightly := .Files.Get "database.yaml" | splitList "\n---\n" | last | fromYaml }}
apiVersion: batch/v1
kind: Job
metadata: {name: first-dump}
spec: {{- toYaml $nightly.spec.jobTemplate.spec | nindent 2 }}
