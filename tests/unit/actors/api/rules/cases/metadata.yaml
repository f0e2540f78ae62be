# What every object's metadata must be like. Rows: of (objects.yaml), set (JSON pointer: value; null
# removes), then (the same, as an update of what was created), says (FIELD: MESSAGE, one or several).
- rule: an object needs a name or a generateName
  of: config map
  set: {/metadata/name: ""}
  says: 'metadata.name: Required value: name or generateName is required'
- rule: most names are RFC 1123 subdomains
  of: config map
  set: {/metadata/name: A_b}
  says: 'metadata.name: Invalid value: "A_b": {subdomain}'
- rule: a namespace's name is an RFC 1123 label
  of: namespace
  set: {/metadata/name: a.b}
  says: 'metadata.name: Invalid value: "a.b": {label}'
- rule: a service's name may begin with a digit
  of: service
  set: {/metadata/name: 1a}
- rule: a role's name has no slash
  of: role
  set: {/metadata/name: a/b}
  says: 'metadata.name: Invalid value: "a/b": may not contain ''/'''
- rule: a role's name has no percent sign
  of: cluster role
  set: {/metadata/name: a%b}
  says: 'metadata.name: Invalid value: "a%b": may not contain ''%'''
- rule: a label's key is a qualified name
  of: config map
  set: {/metadata/labels: {a b: c}}
  says: 'metadata.labels: Invalid value: "a b": {namepart}'
- rule: a label's key may have one prefix, which is not empty
  of: config map
  set: {/metadata/labels: {/a: c}}
  says: 'metadata.labels: Invalid value: "/a": prefix part must be non-empty'
- rule: a label's prefix is a subdomain
  of: config map
  set: {/metadata/labels: {A/a: c}}
  says: 'metadata.labels: Invalid value: "A/a": prefix part {subdomain}'
- rule: a label's key has a name after its prefix
  of: config map
  set: {/metadata/labels: {a/: c}}
  says: 'metadata.labels: Invalid value: "a/": name part must be non-empty'
- rule: a label's value has letters, digits, '-', '_' and '.'
  of: config map
  set: {/metadata/labels: {a: b c}}
  says: 'metadata.labels: Invalid value: "b c": {value}'
- rule: a label's value has at most 63 bytes
  of: config map
  set: {/metadata/labels: {a: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}}
  says: >-
    metadata.labels: Invalid value: "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa":
    must be no more than 63 bytes
- rule: an annotation's key is a qualified name
  of: config map
  set: {/metadata/annotations: {a b: c}}
  says: 'metadata.annotations: Invalid value: "a b": {namepart}'
- rule: a finalizer is a qualified name
  of: config map
  set: {/metadata/finalizers: [a/b c]}
  says: 'metadata.finalizers: Invalid value: "a/b c": {namepart}'
- rule: an object is not deleted both in the foreground and as an orphan's owner
  of: config map
  set: {/metadata/finalizers: [orphan, foregroundDeletion]}
  says: >-
    metadata.finalizers: Invalid value: ["orphan","foregroundDeletion"]: finalizer orphan and
    foregroundDeletion cannot be both set
- rule: an owner has an apiVersion
  of: config map
  set: {/metadata/ownerReferences: [{apiVersion: "", kind: Pod, name: a, uid: u}]}
  says: 'metadata.ownerReferences.apiVersion: Invalid value: "": version must not be empty'
- rule: an owner has a kind
  of: config map
  set: {/metadata/ownerReferences: [{apiVersion: v1, kind: "", name: a, uid: u}]}
  says: 'metadata.ownerReferences.kind: Invalid value: "": must not be empty'
- rule: an owner has a name
  of: config map
  set: {/metadata/ownerReferences: [{apiVersion: v1, kind: Pod, name: "", uid: u}]}
  says: 'metadata.ownerReferences.name: Invalid value: "": must not be empty'
- rule: an owner has a uid
  of: config map
  set: {/metadata/ownerReferences: [{apiVersion: v1, kind: Pod, name: a, uid: ""}]}
  says: 'metadata.ownerReferences.uid: Invalid value: "": must not be empty'
