# A kind with every sort of rule. Rows: a merge patch of the spec, and the words of the refusal if there is one.
schema:
  type: object
  x-kubernetes-validations:
    - {rule: "!has(self.status) || self.status.aboard <= self.spec.most", message: too many aboard}
    - {rule: "self.?spec.flag.orValue('') != self.metadata.name", message: no flag of its own}
  properties:
    metadata:
      type: object
      properties: {name: {type: string, maxLength: 8, x-kubernetes-validations: [{rule: "self != 'wreck'"}]}}
    status: {type: object, properties: {aboard: {type: integer}}}
    spec:
      type: object
      x-kubernetes-validations:
        - {rule: self.least <= self.most, messageExpression: "'at most %d'.format([self.most])", fieldPath: .least}
        - {rule: self.most != 13, messageExpression: self.port, message: unlucky, reason: FieldValueForbidden}
        - {rule: "!has(self.holds) || 'a.b' in self.holds", fieldPath: ".holds['a.b']", reason: FieldValueRequired}
      properties:
        least: {type: integer}
        most: {type: integer}
        flag: {type: string, maxLength: 9, x-kubernetes-validations: [{rule: self == self.lowerAscii()}]}
        hull: &fixed {type: string, x-kubernetes-validations: [{rule: self == oldSelf, message: is immutable}]}
        port: *fixed
        voyage:
          type: integer
          x-kubernetes-validations: [{rule: self == oldSelf.orValue(0) + 1, optionalOldSelf: true, message: one by one}]
        knots: {type: integer, x-kubernetes-validations: [{rule: size(lists.range(self)) >= 0}]}
        logs:
          type: array
          maxItems: 30
          items: {type: integer, x-kubernetes-validations: [{rule: "[lists.range(self)].map(l, l).all(l, size(l.sort()) > 0)"}]}
        crew:
          type: array
          x-kubernetes-list-type: map
          x-kubernetes-list-map-keys: [name]
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              rank: {type: integer, default: 1, x-kubernetes-validations: [{rule: self > 0}, {rule: self >= oldSelf}]}
        sails:
          type: array
          items: {type: object, properties: {area: {type: integer, default: 5}}, x-kubernetes-validations: [{rule: self.area > 0}]}
        holds:
          type: object
          maxProperties: 9
          additionalProperties:
            type: object
            properties: {size: {type: string, maxLength: 9, default: 1k}}
            x-kubernetes-validations: [{rule: "quantity(self.size).isLessThan(quantity('1M'))", message: too large}]
at: /apis/example.com/v1/namespaces/default/ships
object: {apiVersion: example.com/v1, kind: Ship, spec: {least: 1, most: 5, hull: oak, crew: [{name: a, rank: 3}]}}
within: [spec]
rows:
  - [{least: 5}]
  - [{least: 6}, "spec.least: Invalid value: at most 5"]
  - [{least: null}, "no such key: least evaluating rule: self.least <= self.most"]
  - [{least: x}, some validation rules were not checked]
  - [{most: 13}, "spec: Forbidden: unlucky"]
  - [{most: 13, port: Hull}, "spec: Forbidden: Hull"]
  - [{flag: Red}, 'spec.flag: Invalid value: "Red": failed rule: self == self.lowerAscii()']
  - [{flag: it}, "<nil>: Invalid value: no flag of its own"]
  - [{hull: steel}, is immutable]
  - [{hull: null, port: Hull}]
  - [{voyage: 1}]
  - [{voyage: 2}, one by one]
  - [{crew: [{name: b}, {name: a, rank: 4}]}]
  - [{crew: [{name: b, rank: 5}, {name: a}]}, "spec.crew[1].rank: Invalid value: 1: failed rule: self >= oldSelf"]
  - [{sails: [{}], holds: {a.b: {}}}]
  - [{holds: {c: {}}}, "spec.holds[a.b]: Required value"]
  - [{holds: {a.b: {size: 1Gi}}}, "spec.holds[a.b]: Invalid value: too large"]
  - [{knots: 2000000}, "actual cost limit exceeded': no further validation rules will be run"]
  - [{logs: [600, 600]}]
  - [{logs: [700, 700, 700, 700, 700, 700, 700, 700, 700, 700, 700, 700]}, running out of cost budget]
