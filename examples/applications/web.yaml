# The web tier. Its autoscaler says how many pods there are.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata:
      labels: {app: shop}
      annotations: {greeting: Welcome}
    spec:
      securityContext: {runAsUser: 1000, runAsGroup: 1000}
      topologySpreadConstraints:
      - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor,
         labelSelector: {matchLabels: {app: shop}}, matchLabelKeys: [pod-template-hash]}
      volumes: [{name: programs, configMap: {name: programs}}]
      containers:
      - name: web
        image: shop:debian
        command: [python3, /programs/web.py]
        envFrom: [{configMapRef: {name: db}}, {secretRef: {name: db}}]
        env: [{name: GREETING, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['greeting']"}}}]
        ports: [{name: http, containerPort: 8080}]
        volumeMounts: [{name: programs, mountPath: /programs}]
        resources: {requests: {cpu: 20m, memory: 48Mi}, limits: {memory: 256Mi}}
        readinessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 2, timeoutSeconds: 5}
        lifecycle: {preStop: {sleep: {seconds: 3}}} # until no node sends it new connections
