# The steps are explained in stories_test.cpp.
- rule: who asks is rolled once by a change of content, and by nothing else
  of: deploy
  spec:
    template: {spec: {containers: [{name: main, image: "a:1", envFrom: [{configMapRef: {name: c}}]}]}}
  steps: |
    put cm/c {data: {k: a}}; put cm/c {data: {k: b}}
    put deploy/w {metadata: {annotations: {troupe/roll-on-change: "true"}}}
    put cm/c {metadata: {labels: {l: v}}}; put cm/other {data: {k: a}}; put cm/other {data: {k: b}}
    drop cm/c; put cm/c {data: {k: b}}; has deploy/w {spec: {template: {metadata: {annotations: null}}}}
    put cm/c {data: {k: c}}; has deploy/w {spec: {template: {metadata: {annotations: {}}}}}
    event ConfigChanged: Replacing the pods: ConfigMap/c changed
- rule: a Secret in a volume rolls a StatefulSet, whatever stood in the annotation
  of: sts
  spec: {template: {spec: {volumes: [{name: v, secret: {secretName: s}}]}}}
  steps: |
    put secret/s {stringData: {k: a}}; ready 0
    put sts/w {metadata: {annotations: {troupe/roll-on-change: "true", troupe/config-seen: "[{"}}}; pods 0
    put secret/s {stringData: {k: b}}; pods 0-; gone; ready 0; pods 0; count revision 2
