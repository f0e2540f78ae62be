# What the tour looks at: a pod that fits nowhere, one that has run twice, a user with few rights, a custom kind.
apiVersion: v1
kind: Namespace
metadata: { name: shop }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: clerk, namespace: shop }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: clerk, namespace: shop }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
subjects: [{ kind: ServiceAccount, name: clerk, namespace: shop }]
---
apiVersion: v1
kind: Pod
metadata: { name: report, namespace: shop, labels: { app: report } }
spec:
  serviceAccountName: clerk
  containers: [{ name: main, image: "hello:1", resources: { requests: { memory: 40Ti } } }]
---
apiVersion: v1
kind: Pod
metadata: { name: till, namespace: shop }
spec:
  serviceAccountName: clerk
  terminationGracePeriodSeconds: 0
  volumes: [{ name: state, emptyDir: {} }]
  containers:
    - name: main
      image: busybox:1.35
      resources: { requests: { cpu: 250m, memory: 512Mi } }
      volumeMounts: [{ name: state, mountPath: /state }]
      command:
        - sh
        - -c
        - |
          mkdir /state/ran 2>/dev/null && echo the first run ends && exit 1
          echo '<b>open</b>'
          for i in $(seq 200); do echo "order=$i items=$((i % 7 + 1)) paid"; done
          exec sleep 86400
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: boats.example.org }
spec:
  group: example.org
  scope: Namespaced
  names: { kind: Boat, plural: boats }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
      additionalPrinterColumns: [{ name: Harbour, type: string, jsonPath: .spec.harbour }]
