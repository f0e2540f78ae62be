{{- /* The manifests that ./run applies, and what it makes with kubectl. */ -}}
{{ .Files.Get "database.yaml" }}
---
{{ .Files.Get "around.yaml" }}
---
{{- $web := .Files.Get "web.yaml" | fromYaml }}
{{- $notes := dict "greeting" (toString .Values.greeting) "checksum/program" (.Files.Get "programs/web.py" | sha256sum) }}
{{- $_ := set $web.spec.template.metadata "annotations" $notes }}
{{ toYaml $web }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: programs}
data: {{- (.Files.Glob "programs/*.py").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: Secret
metadata:
  name: db
  annotations: {helm.sh/resource-policy: keep} # as the databases' disks are kept
data:
  PGPASSWORD: {{ lookup "v1" "Secret" .Release.Namespace "db" | dig "data" "PGPASSWORD" (randAlphaNum 32 | b64enc) }}
