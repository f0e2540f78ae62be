{{- /* Each hook notes itself in the table `releases`, in one transaction with its work. */ -}}
{{- range $hook, $work := dict "post-install" "" "pre-upgrade" .Values.migration "post-rollback" "" "pre-delete" "" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $hook }}
  annotations: {helm.sh/hook: {{ $hook }}, helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext: {runAsUser: 1000, runAsGroup: 1000}
      containers:
      - name: psql
        image: postgresql-15:debian
        envFrom: [{configMapRef: {name: db}}, {secretRef: {name: db}}]
        env: [{name: WORK, value: {{ $work | replace "$" "$$" | quote }}}]
        command: [bash, -euc]
        args:
        - |
          until pg_isready; do sleep 1; done
          psql --single-transaction -v ON_ERROR_STOP=1 -c "$WORK" \
            -c 'CREATE TABLE IF NOT EXISTS releases (at timestamptz DEFAULT now(), hook text)' \
            -c "INSERT INTO releases (hook) VALUES ('{{ $hook }}')"
{{- end }}
---
apiVersion: v1
kind: Pod
metadata:
  name: visit
  annotations: {helm.sh/hook: test, helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"}
spec:
  restartPolicy: Never
  containers:
  - name: visit
    image: shop:debian
    command: [python3, -c, "import urllib.request as web; print(web.urlopen('http://shop/', timeout=30).read())"]
