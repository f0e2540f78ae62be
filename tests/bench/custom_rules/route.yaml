# For the HTTPRoute definition of Gateway API.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  parentRefs: [{name: front, sectionName: http}, {name: front, sectionName: https}]
  hostnames: [shop.example.com]
  rules:
    - matches: [{path: {value: /api}}]
      filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]
      backendRefs: [{name: api, port: 80, weight: 9}, {name: canary, port: 80}]
      timeouts: {request: 10s, backendRequest: 2s}
    - matches: [{path: {value: /static}}, {path: {type: Exact, value: /index.html}}]
      backendRefs: [{name: files, port: 80}]
