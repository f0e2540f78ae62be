# The rights that `troupe chaos` needs. Bind them only to people whom you trust as administrators:
#   kubectl apply -f examples/chaos/role.yaml
#   kubectl create clusterrolebinding ada-chaos --clusterrole=chaos --user=ada
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: chaos}
rules:
  # The faults. A rule for "*" does not grant them.
  - {nonResourceURLs: [/troupe/chaos/*], verbs: [get, post]}
  # The masters' own addresses, to ask each of them.
  - {nonResourceURLs: [/troupe/status], verbs: [get]}
  # A run's namespace, its workload and its record; pods are also victims.
  - {apiGroups: [""], resources: [namespaces, configmaps, pods, services], verbs: [get, list, watch, create, update, patch, delete]}
  - {apiGroups: [apps, batch], resources: ["*"], verbs: [get, list, watch, create, update, patch, delete]}
  - {apiGroups: [""], resources: [configmaps], verbs: [deletecollection]} # the records of old runs
  # What else the invariants are about.
  - {apiGroups: [""], resources: [nodes, serviceaccounts], verbs: [get, list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
