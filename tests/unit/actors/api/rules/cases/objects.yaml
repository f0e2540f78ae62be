# The smallest objects that are accepted; each row of the other files spoils one.
pod: {apiVersion: v1, kind: Pod, spec: {containers: [{name: main, image: nginx}]}}
config map: {apiVersion: v1, kind: ConfigMap, data: {a: b}}
secret: {apiVersion: v1, kind: Secret}
namespace: {apiVersion: v1, kind: Namespace}
node: {apiVersion: v1, kind: Node}
service: {apiVersion: v1, kind: Service, spec: {ports: [{port: 80}]}}
controller:
  apiVersion: v1
  kind: ReplicationController
  spec: {template: {metadata: {labels: {app: x}}, spec: {containers: [{name: main, image: nginx}]}}}
deployment:
  apiVersion: apps/v1
  kind: Deployment
  spec:
    selector: {matchLabels: {app: x}}
    template: {metadata: {labels: {app: x}}, spec: {containers: [{name: main, image: nginx}]}}
replica set:
  apiVersion: apps/v1
  kind: ReplicaSet
  spec:
    selector: {matchLabels: {app: x}}
    template: {metadata: {labels: {app: x}}, spec: {containers: [{name: main, image: nginx}]}}
daemon set:
  apiVersion: apps/v1
  kind: DaemonSet
  spec:
    selector: {matchLabels: {app: x}}
    template: {metadata: {labels: {app: x}}, spec: {containers: [{name: main, image: nginx}]}}
stateful set:
  apiVersion: apps/v1
  kind: StatefulSet
  spec:
    serviceName: x
    selector: {matchLabels: {app: x}}
    template: {metadata: {labels: {app: x}}, spec: {containers: [{name: main, image: nginx}]}}
job:
  apiVersion: batch/v1
  kind: Job
  spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: nginx}]}}}
cron job:
  apiVersion: batch/v1
  kind: CronJob
  spec:
    schedule: "*/5 * * * *"
    jobTemplate:
      spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: nginx}]}}}
autoscaler:
  apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: x}}
budget:
  apiVersion: policy/v1
  kind: PodDisruptionBudget
  spec: {minAvailable: 1, selector: {matchLabels: {app: x}}}
ingress:
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  spec:
    rules:
    - host: example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: x, port: {number: 80}}}}]}
network policy: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: {}}}
endpoint slice:
  apiVersion: discovery.k8s.io/v1
  kind: EndpointSlice
  addressType: IPv4
  endpoints: [{addresses: [10.0.0.1]}]
  ports: [{name: http, port: 80}]
claim:
  apiVersion: v1
  kind: PersistentVolumeClaim
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
volume:
  apiVersion: v1
  kind: PersistentVolume
  spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /data}}
storage class: {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.com/disk}
storage driver: {apiVersion: storage.k8s.io/v1, kind: CSIDriver}
endpoints: {apiVersion: v1, kind: Endpoints}
webhooks: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration}
quota: {apiVersion: v1, kind: ResourceQuota, spec: {hard: {pods: "5"}}}
limits: {apiVersion: v1, kind: LimitRange, spec: {limits: [{type: Container, max: {cpu: "1"}}]}}
role:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
cluster role:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
role binding:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: x}
  subjects: [{kind: User, name: alice}]
cluster role binding:
  apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: x}
  subjects: [{kind: User, name: alice}]
priority class: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 5}
lease: {apiVersion: coordination.k8s.io/v1, kind: Lease, spec: {holderIdentity: a}}
flow schema:
  apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: FlowSchema
  spec:
    matchingPrecedence: 500
    priorityLevelConfiguration: {name: global-default}
    rules:
    - subjects: [{kind: User, user: {name: alice}}]
      resourceRules: [{verbs: [get], apiGroups: [""], resources: [pods], namespaces: ["*"]}]
priority level:
  apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: PriorityLevelConfiguration
  spec: {type: Limited, limited: {limitResponse: {type: Reject}}}
event:
  apiVersion: events.k8s.io/v1
  kind: Event
  eventTime: "2026-01-01T00:00:00.000000Z"
  reportingController: example.com/maker
  reportingInstance: maker-1
  action: Making
  reason: Made
  type: Normal
  regarding: {kind: Pod, name: x, namespace: default}
old event:
  apiVersion: v1
  kind: Event
  involvedObject: {kind: Pod, name: x, namespace: default}
service account: {apiVersion: v1, kind: ServiceAccount}
resource claim:
  apiVersion: resource.k8s.io/v1
  kind: ResourceClaim
  spec: {devices: {requests: [{name: one, exactly: {deviceClassName: gpu.example.com}}]}}
runtime class: {apiVersion: node.k8s.io/v1, kind: RuntimeClass, handler: runc}
