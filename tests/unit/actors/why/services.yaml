# Services: endpoints, ports, addresses.
- rule: a finalizer keeps a Service
  why: svc/web
  objects: [{kind: Service, name: web, deleted: -5, finalizers: [service.kubernetes.io/load-balancer-cleanup]}]
  situation: service-held
  says: [service.kubernetes.io/load-balancer-cleanup]
- rule: a Service is only a name
  why: svc/web
  objects: [{kind: Service, name: web, spec: {type: ExternalName, externalName: example.com}}]
  situation: service-external
  says: [another name for example.com]
- rule: a Service selects nobody, and nobody made endpoints
  why: svc/web
  objects: [{kind: Service, name: web, spec: {type: ClusterIP}}]
  situation: service-by-hand
  says: [it selects no pods]
- rule: a selector misses its pods by one label
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web, tier: front}}}
  - {kind: Pod, name: web-1, labels: {app: web, tier: back}}
  - {kind: Pod, name: db-1, labels: {app: db}}
  situation: service-selects-nothing
  says: ["no pod in namespace default has the labels app=web,tier=front",
      "pod web-1 comes nearest: it has tier=back"]
- rule: a selector has a value that no pod has
  why: svc/web
  objects: [{kind: Service, name: web, spec: {selector: {app: web}}}, {kind: Pod, name: x, labels: {app: wbe}}]
  situation: service-selects-nothing
  says: [pods there have app=wbe]
- rule: a port's name is in no pod
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web}, ports: [{port: 80, targetPort: http}]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]}, spec: {nodeName: n1,
      containers: [{name: main, image: x, ports: [{name: web, containerPort: 8080}]}]}}
  situation: service-port-name
  says: ['none of its pods has a port named "http"', the containers name web]
- rule: the selected pods are not ready, and why
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [False]}, spec: {nodeName: n1,
      containers: [{name: main, image: x, readinessProbe: {httpGet: {port: 1}}}]}, status: {phase: Running,
      containerStatuses: [{name: main, started: true, ready: false, state: {running: {}}}]}}
  - {kind: Node, name: n1}
  situation: service-pods-unready
  says: ["selects 1 pod,
      and none is ready: pod web-1 runs and is not ready: container main fails its readiness probe"]
- rule: endpoints are late
  why: svc/web
  objects: [{kind: Service, name: web, spec: {selector: {app: web}}}, {kind: Pod, name: web-1,
      labels: {app: web}, conditions: {Ready: [True]}}]
  situation: service-late
  says: [no endpoints have been made of them yet]
- rule: pods are older than their Service's IP family
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web}, ipFamilies: [IPv6]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]},
      status: {podIP: 10.244.0.2, podIPs: [{ip: 10.244.0.2}]}}
  situation: service-late
  says: [no address of its IP family]
- rule: pods listen on another port
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 80}]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]}, spec: {containers: [{name: main,
      image: x, ports: [{containerPort: 8080}]}]}}
  - {kind: EndpointSlice, name: web-x, labels: {kubernetes.io/service-name: web},
      endpoints: [{addresses: [10.0.0.1], conditions: {ready: true}}]}
  situation: service-port-closed
  says: ["sends to port 80, and its pods say that they listen on 8080"]
- rule: nobody gives a load balancer its address
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80,
      nodePort: 30080}]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]}}
  - {kind: EndpointSlice, name: web-x, labels: {kubernetes.io/service-name: web},
      endpoints: [{addresses: [10.0.0.1], conditions: {ready: true}}]}
  situation: service-awaits-address
  says: [has no external address, port 30080 of every node]
- rule: a node port with the policy Local answers only beside the pods
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app: web},
      ports: [{port: 80, nodePort: 30080}]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]}}
  - {kind: EndpointSlice, name: web-x, labels: {kubernetes.io/service-name: web},
      endpoints: [{addresses: [10.0.0.1], conditions: {ready: true}}]}
  situation: service-awaits-address
  says: [port 30080 of the nodes that run one of its pods]
- rule: pods declare only one of a Service's ports
  why: svc/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web}, ports: [{port: 7}, {port: 80, targetPort: 8080}]}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]},
      spec: {containers: [{name: c, ports: [{containerPort: 8080}]}]}}
  - {kind: EndpointSlice, name: web-x, labels: {kubernetes.io/service-name: web},
      endpoints: [{addresses: [10.0.0.1], conditions: {ready: true}}]}
  situation: service-serves
  says: [has 1 endpoint]
- rule: a Service serves
  why: service/web
  objects:
  - {kind: Service, name: web, spec: {selector: {app: web}, externalTrafficPolicy: Local}}
  - {kind: Pod, name: web-1, labels: {app: web}, conditions: {Ready: [True]}}
  - {kind: EndpointSlice, name: web-x, labels: {kubernetes.io/service-name: web},
      endpoints: [{addresses: [10.0.0.1], conditions: {ready: true}}, {addresses: [10.0.0.2],
      conditions: {ready: false}}]}
  situation: service-serves
  says: ["has 1 endpoint, and 1 that are not ready", "ready: web-1", externalTrafficPolicy]
