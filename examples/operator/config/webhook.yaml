apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: sites}
webhooks:
- name: sites.web.example.com
  clientConfig:
    service: {namespace: sites, name: operator, path: /validate-web-example-com-v1-site}
    caBundle: ""
  rules:
  - {operations: [CREATE, UPDATE], apiGroups: [web.example.com], apiVersions: [v1], resources: [sites]}
  sideEffects: None
  admissionReviewVersions: [v1]
