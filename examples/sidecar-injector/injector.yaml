apiVersion: v1
kind: Namespace
metadata: {name: mesh}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: sidecar-injector}
rules:
- {apiGroups: [""], resources: [pods], verbs: [watch, patch, initialize]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: sidecar-injector}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: sidecar-injector}
subjects:
- {kind: ServiceAccount, name: default, namespace: mesh}
---
apiVersion: v1
kind: Service
metadata: {name: injector, namespace: mesh}
spec:
  selector: {app: injector}
  ports:
  - {port: 443, targetPort: 8443}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: injector, namespace: mesh}
spec:
  selector:
    matchLabels: {app: injector}
  template:
    metadata:
      labels: {app: injector}
    spec:
      containers:
      - name: webhook
        image: mesh:1
        args: [webhook]
        readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 1}
        volumeMounts:
        - {name: tls, mountPath: /tls}
      - {name: initializer, image: "mesh:1", args: [initializer]}
      volumes:
      - {name: tls, secret: {secretName: injector}}
