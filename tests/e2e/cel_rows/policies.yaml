# Each story has a namespace of its name. A policy is its spec, with `rule` and `binding` for what differs from "ConfigMaps
# of that namespace, denied". A step is kubectl's words (`do`) or an object (`make`), and what it `says` or is `refused` with.
messages:
  policies:
    - matchConditions: [{name: some, expression: has(object.data)}]
      variables:
        - {name: never, expression: 1 / 0}
        - {name: count, expression: size(object.data)}
        - {name: few, expression: variables.count < 2}
      validations:
        - {expression: variables.few, messageExpression: "string(variables.count) + ' in ' + namespaceObject.metadata.name"}
        - {expression: oldObject == null || object.data == oldObject.data, message: fixed, reason: Forbidden}
        - {expression: "object.data.a != 'no'"}
  steps:
    - {do: create configmap empty}
    - {do: create configmap spared --from-literal=a=no}
    - {do: create configmap m --from-literal=a=1 --from-literal=b=2, refused: "'messages-0' with binding 'messages-0' denied request: 2 in messages"}
    - {do: create configmap m --from-literal=a=no --dry-run=server, refused: "failed expression: object.data.a != 'no'"}
    - {do: create configmap m --from-literal=b=1, refused: "resulted in error: no such key: a"}
    - {do: create configmap m --from-literal=a=1}
    - {do: 'patch configmap m -p ''{"data":{"a":"2"}}''', refused: '(Forbidden): configmaps "m" is forbidden'}
    - {do: -n default create configmap m --from-literal=a=no}
audited:
  policies:
    - binding: {validationActions: [Warn, Audit]}
      validations: [{expression: "true"}, {expression: size(object.data) == 1, message: one key}]
      auditAnnotations: [{key: keys, valueExpression: "object.data.map(k, k).join(',')"}, {key: nothing, valueExpression: "null"}]
    - {failurePolicy: Ignore, validations: [{expression: object.missing == 1}]}
  steps:
    - {do: create configmap m --from-literal=a=1 --from-literal=b=2, says: "Warning: Validation failed for ValidatingAdmissionPolicy 'audited-0'"}
operations:
  policies:
    - rule: {operations: [DELETE]}
      validations: [{expression: "object != null || request.operation != 'DELETE' || oldObject.metadata.name != 'kept'"}]
    - rule: {resources: [deployments/scale]}
      validations: [{expression: object.spec.replicas < 2, messageExpression: request.kind.kind}]
    - rule: {apiGroups: [autoscaling], apiVersions: [v2], resources: [horizontalpodautoscalers]}
      validations: [{expression: "false", messageExpression: "request.requestKind.version + ' as ' + object.apiVersion"}]
  steps:
    - {do: create configmap kept}
    - {do: delete configmap kept, refused: denied request}
    - {do: create deployment web --image=none --replicas=0}
    - {do: scale deployment web --replicas=2, refused: "denied request: Scale"}
    - make: {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: h},
             spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}
      refused: v1 as autoscaling/v2
params:
  kind: Limit
  schema: {type: object, properties: {most: {type: integer}}}
  policies:
    - paramKind: {apiVersion: example.com/v1, kind: Limit}
      binding: {paramRef: {selector: {matchLabels: {for: names}}, parameterNotFoundAction: Deny}}
      validations: [{expression: size(object.metadata.name) <= params.most, messageExpression: params.metadata.name}]
    - paramKind: {apiVersion: v1, kind: Secret}
      binding: {paramRef: {name: stop, namespace: default, parameterNotFoundAction: Allow}}
      validations: [{expression: params == null, message: stopped}]
  steps:
    - {do: create configmap a, refused: no params found}
    - {make: {apiVersion: example.com/v1, kind: Limit, metadata: {name: loose, labels: {for: names}}, most: 9}}
    - {make: {apiVersion: example.com/v1, kind: Limit, metadata: {name: tight, labels: {for: names}}, most: 2}}
    - {do: create configmap ab}
    - {do: create configmap abc, refused: "denied request: tight"}
    - {do: -n default create secret generic stop}
    - {do: create configmap a, refused: stopped}
authorizer:
  policies:
    - validations:
        - {expression: "authorizer.requestResource.check('delete').allowed()", messageExpression: request.userInfo.username}
        - expression: "!authorizer.serviceAccount('default', 'default').group('').resource('secrets').check('get').allowed()"
        - expression: authorizer.path('/healthz').check('get').allowed()
  steps:
    - {do: "create clusterrole maker --verb=create --resource=configmaps,validatingadmissionpolicybindings"}
    - {do: create clusterrolebinding maker --clusterrole=maker --user=jane}
    - {do: create configmap a}
    - {do: create configmap b --as=jane, refused: "denied request: jane"}
    - do: create --validate=false --as=jane -f -
      make: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b},
             spec: {policyName: params-1, validationActions: [Warn], paramRef: {name: stop}}}
      refused: must be allowed to read them
budget:
  policies:
    - validations: [{expression: "lists.range(2000).all(a, lists.range(2000).size() > 0)"}]
      refused: "spec.validations[0].expression: Forbidden: cost exceeds budget"
    - matchConditions: [{name: thrice, expression: "['get', 'put', 'post'].exists_one(v, authorizer.path('/').check(v).allowed())"}]
      validations: [{expression: "true"}]
      refused: "spec.matchConditions[0].expression: Forbidden: cost exceeds budget"
    - validations: [{expression: "object.metadata.name == 'b' || lists.range(2000).all(a, lists.range(2000).size() > 0)"}]
  steps:
    - {do: create configmap a, refused: actual cost limit exceeded}
    - {do: create configmap b, says: created}
types:
  policies:
    - rule: {apiGroups: [apps], apiVersions: [v1], resources: [deployments]}
      validations: [{expression: object.spec.replicas > 1}, {expression: object.replicas > 1}]
    - {validations: [{expression: "1 +"}], refused: 'spec.validations[0].expression: Invalid value: "1 +": compilation failed'}
    - {validations: [{expression: request.name}], refused: must evaluate to bool}
    - {validations: [{expression: params.a}], refused: "undeclared reference to 'params'"}
    - {validations: [{expression: variables.a}], refused: "undefined field 'a'"}
    - {refused: must contain at least one item}
    - {mutations: [{patchType: JSONPatch, jsonPatch: {expression: "Object{}"}}], refused: must evaluate to list}
  steps:
    - do: get validatingadmissionpolicy types-0 -o jsonpath={.status.typeChecking}
      says: '[{"fieldRef":"spec.validations[1].expression","warning":"apps/v1, Kind=Deployment: ERROR: '
    - do: >-
        patch validatingadmissionpolicy types-0 --type=json -p '[{"op":"remove","path":"/spec/validations/1"}]'
        -o jsonpath={.metadata.generation}{.status}
      says: '2{"observedGeneration":2,"typeChecking":{}}'
sidecar:
  policies:
    - rule: &pods {operations: [CREATE], resources: [pods]}
      reinvocationPolicy: IfNeeded
      mutations:
        - patchType: JSONPatch
          jsonPatch:
            expression: "[JSONPatch{op: 'add', path: '/metadata/labels/count', value: string(size(object.spec.containers))}]"
        - patchType: JSONPatch
          jsonPatch:
            expression: "[JSONPatch{op: 'remove', path: '/metadata/labels'}, JSONPatch{op: 'test', path: '/kind', value: 'Other'}]"
    - rule: *pods
      reinvocationPolicy: Never
      matchConditions: [{name: wanted, expression: "object.metadata.name != 'plain'"}]
      variables: [{name: proxy, expression: "Object.spec.containers{name: 'proxy', image: 'proxy:1', args: ['run']}"}]
      mutations:
        - {patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.spec{containers: [variables.proxy]}}"}}
  steps:
    - do: run web --image=web -o jsonpath={.metadata.labels.count},{.spec.containers[*].name},{.spec.containers[1].imagePullPolicy}
      says: 2,web proxy,IfNotPresent
    - {do: "run plain --image=web -o jsonpath={.metadata.labels}", says: '"count":"1"'}
    - {do: run proxy --image=web -- own, refused: "may not mutate atomic arrays, maps or structs: .spec.containers[0].args"}
spoiled:
  policies:
    - mutations:
        - patchType: JSONPatch
          jsonPatch: {expression: "[JSONPatch{op: 'add', path: object.data.at, value: 'x'}]"}
    - {failurePolicy: Ignore, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{data: 1}"}}]}
  steps:
    - {do: "create configmap a --from-literal=at=/data/b -o jsonpath={.data}", says: '"b":"x"'}
    - {do: create configmap b --from-literal=at=/no/where, refused: "policy 'spoiled-0' with binding 'spoiled-0' denied request"}
    - {do: create configmap b --from-literal=at=/odd, refused: unknown field}
    - {do: create configmap b --from-literal=at=/metadata, refused: denied request}
    - {do: create configmap b --from-literal=at=, refused: denied request}
