# PostgreSQL: db-0 takes writes, every other pod follows it. Each has a disk of its own.
# Needs the image (examples/database/image) and a Secret `db` with PGPASSWORD: examples/database/run makes both.
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  clusterIP: None
  selector: {app: db}
  ports: [{name: postgresql, port: 5432}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: db}
data: {PGHOST: db-0.db, PGUSER: app, PGDATABASE: postgres, PGCONNECT_TIMEOUT: "5"}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}
      containers:
      - name: postgresql
        image: postgresql-15:debian
        envFrom: [{configMapRef: {name: db}}, {secretRef: {name: db}}]
        env: [{name: PGDATA, value: /data/15}]
        volumeMounts: [{name: data, mountPath: /data}]
        readinessProbe: {exec: {command: [pg_isready, -h, /tmp]}, periodSeconds: 2, timeoutSeconds: 5}
        lifecycle: {preStop: {exec: {command: [pg_ctl, stop, --mode=fast, --no-wait]}}}
        command: [bash, -euc]
        args:
        - |
          if [ ! -d "$PGDATA" ]; then # under another name first: a power cut leaves no half of one
            rm -rf /data/new
            if [ "$HOSTNAME" = db-0 ]; then
              initdb -D /data/new --auth=scram-sha-256 --pwfile=<(echo "$PGPASSWORD")
              printf 'host %s all all scram-sha-256\n' all replication >>/data/new/pg_hba.conf
              sync /data/new/pg_hba.conf
            else
              until pg_basebackup -D /data/new --write-recovery-conf --checkpoint=fast; do sleep 1; done
            fi
            mv /data/new "$PGDATA"
            sync /data
          fi
          exec postgres -k /tmp -c listen_addresses='*' -c jit=off -c wal_keep_size=1GB -c wal_receiver_timeout=10s
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate-1}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      securityContext: {runAsUser: 1000, runAsGroup: 1000}
      containers:
      - name: migrate
        image: postgresql-15:debian
        envFrom: [{configMapRef: {name: db}}, {secretRef: {name: db}}]
        command: [bash, -euc]
        args:
        - |
          until pg_isready; do sleep 1; done
          psql -c 'CREATE TABLE IF NOT EXISTS orders (id bigserial PRIMARY KEY, item text NOT NULL)'
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: dumps}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 5Gi}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: dump}
spec:
  schedule: "30 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          securityContext: {runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
          volumes: [{name: dumps, persistentVolumeClaim: {claimName: dumps}}]
          containers:
          - name: dump
            image: postgresql-15:debian
            envFrom: [{configMapRef: {name: db}}, {secretRef: {name: db}}]
            volumeMounts: [{name: dumps, mountPath: /dumps}]
            command: [bash, -euc]
            args: # one for each day of the week
            - |
              until pg_isready; do sleep 1; done
              pg_dump --compress=6 --file=/dumps/new
              mv -v /dumps/new "/dumps/$(date +%A).sql.gz"
