# The schema of a field, and the words with which its definition is refused if it is.
- [{type: string, x-kubernetes-validations: [{rule: self == 1}]}, "compilation failed: ERROR: <input>:1:6: found no matching overload"]
- [{type: string, x-kubernetes-validations: [{rule: self}]}, must evaluate to bool]
- [{type: string, x-kubernetes-validations: [{rule: " "}]}, "x-kubernetes-validations[0].rule: Required value"]
- [{type: string, x-kubernetes-validations: [{rule: "true", messageExpression: "1"}]}, must evaluate to string]
- [{type: string, x-kubernetes-validations: [{rule: "true", message: "a\nb"}]}, must not contain line breaks]
- [{type: string, x-kubernetes-validations: [{rule: "true", reason: Other}]}, "reason: Unsupported value"]
- [{type: object, x-kubernetes-validations: [{rule: "true", fieldPath: .a}]}, must be a valid path]
- [{type: string, x-kubernetes-validations: [{rule: "true", optionalOldSelf: true}]}, may not be set]
- [{type: string, allOf: [{x-kubernetes-validations: [{rule: "true"}]}]}, must be empty to be structural]
- [{type: integer, default: 0, x-kubernetes-validations: [{rule: self > 0}]}, "default: Invalid value: 0: failed rule"]
- [{type: array, items: {type: integer, x-kubernetes-validations: [{rule: self == oldSelf}]}}, uncorrelatable portion]
- [{type: array, items: {type: integer}, x-kubernetes-validations: [{rule: "self.all(x, x == 5)"}]}]
- - {type: array, items: {type: string}, x-kubernetes-validations: &search [{rule: "self.all(x, x.contains('a string'))"}]}
  - estimated rule cost exceeds budget by factor of more than 100x
- [{type: array, maxItems: 25, items: {type: string, maxLength: 10}, x-kubernetes-validations: *search}]
- - {type: array, maxItems: 64, items: &dear {type: string, x-kubernetes-validations: [{rule: "self.contains('a')"}]}}
  - estimated rule cost exceeds budget by factor of 2.0x
- - type: array
    maxItems: 30
    items: {type: object, properties: {a: *dear, b: *dear, c: *dear, d: *dear, e: *dear, f: *dear, g: *dear, h: *dear, i: *dear, j: *dear, k: *dear}}
  - cost total for entire OpenAPIv3 schema exceeds budget
