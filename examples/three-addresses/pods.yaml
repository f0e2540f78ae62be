# Two pods on different nodes, a pod in the network of the server's node, and a Service for the server.
# Asked at /cgi-bin/who, a pod says its name and the address that the question came from.
apiVersion: v1
kind: ConfigMap
metadata: {name: who}
data:
  who: |
    #!/bin/sh
    echo
    echo "$NAME sees $REMOTE_ADDR"
---
apiVersion: v1
kind: Pod
metadata: {name: server, labels: {app: server}}
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - name: main
    image: busybox:1.35
    command: [httpd, -f, -p, "0.0.0.0:8080", -h, /www]
    env: [{name: NAME, value: server}]
    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
    volumeMounts: [{name: who, mountPath: /www/cgi-bin}]
  volumes: [{name: who, configMap: {name: who, defaultMode: 0755}}]
---
apiVersion: v1
kind: Pod
metadata: {name: node}
spec:
  hostNetwork: true
  terminationGracePeriodSeconds: 0
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: server}}}
  containers:
  - name: main
    image: busybox:1.35
    command: [httpd, -f, -p, "0.0.0.0:8079", -h, /www]
    env: [{name: NAME, value: node}]
    readinessProbe: {tcpSocket: {port: 8079}, periodSeconds: 1}
    volumeMounts: [{name: who, mountPath: /www/cgi-bin}]
  volumes: [{name: who, configMap: {name: who, defaultMode: 0755}}]
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  terminationGracePeriodSeconds: 0
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: server}}}
  containers:
  - name: main
    image: busybox:1.35
    command: [sleep, 365d]
---
apiVersion: v1
kind: Service
metadata: {name: server}
spec:
  type: NodePort
  selector: {app: server}
  ports: [{port: 80, targetPort: 8080}]
