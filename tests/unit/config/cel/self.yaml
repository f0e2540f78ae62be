# What `self` is in rows.txt.
schema:
  type: object
  properties:
    name: {type: string, maxLength: 10}
    text: {type: string}
    count: {type: integer}
    ratio: {type: number}
    port: {x-kubernetes-int-or-string: true}
    absent: {type: string}
    nothing: {type: string, nullable: true}
    namespace: {type: string}
    a-b.c/d__e: {type: boolean}
    day: {type: string, format: date}
    at: {type: string, format: date-time}
    wait: {type: string, format: duration}
    blob: {type: string, format: byte}
    numbers: {type: array, items: {type: integer}}
    few: {type: array, maxItems: 5, items: {type: string, maxLength: 10}}
    set: {type: array, x-kubernetes-list-type: set, items: {type: string}}
    labels: {type: object, additionalProperties: {type: string}}
    ports: &ports
      type: array
      x-kubernetes-list-type: map
      x-kubernetes-list-map-keys: [name]
      items: {type: object, required: [name], properties: {name: {type: string}, port: {type: integer}}}
    others: *ports
    inner: {type: object, x-kubernetes-embedded-resource: true}
value:
  metadata: {name: one}
  inner: {metadata: {namespace: south}}
  name: web
  text: a,b
  count: 3
  ratio: 2
  port: 50%
  nothing: null
  namespace: north
  a-b.c/d__e: true
  day: 2024-02-29
  at: 2024-02-29T12:00:00+01:00
  wait: 2d 1h
  blob: aGk=
  numbers: [3, 1, 2]
  few: [a, b]
  set: [a, b]
  labels: {a-b: c, a__dash__b: d}
  ports: [{name: a, port: 1}, {name: b, port: 2}]
  others: [{name: b, port: 9}, {name: c}]
