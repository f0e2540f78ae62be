# What the node n1 makes of the volume of pod/p: a disk to mount, or a refusal.
- what: a directory is made for its first pod
  given: &usual {pod/p: {}, claim/c: {spec: {volumeName: v}, status: {phase: Bound}},
                 volume/v: &local {spec: {claimRef: &c {uid: uid-c}, csi: {driver: local.troupe.io, volumeHandle: v, volumeAttributes: {node: n1}}}}}
  disk: {handle: v, fresh: true, owned: true}
- what: and never again
  given: {<<: *usual, volume/v: {<<: *local, status: {message: it is there}}}
  disk: {fresh: false}
- what: nor on another node
  given: {<<: *usual, pod/p: {spec: {nodeName: n2}}}
  refused: it is a directory of the node "n1"
- what: a claim that is read only is given to no group
  given: {<<: *usual, pod/p: {spec: {volumes: [{name: d, persistentVolumeClaim: {claimName: c, readOnly: true}}]}}}
  disk: {readOnly: true, owned: false}
- {what: no claim, given: {pod/p: {}}, refused: "error processing PVC a/c: failed to fetch PVC"}
- {what: an unbound claim, given: {pod/p: {}, claim/c: {}}, refused: PVC is not bound}
- what: a claim that only says it is bound
  given: {<<: *usual, volume/v: {spec: {claimRef: {uid: other}}}}
  refused: is bound to another claim
- what: somebody else's claim for an ephemeral volume
  given: {pod/p: {spec: {volumes: [{name: d, ephemeral: {}}]}}, claim/p-d: {}}
  refused: pod is not owner
- what: a path of another node
  given: {<<: *usual, node/n1: {}, volume/v: {spec: {claimRef: *c, local: {path: /srv},
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}}}}}
  refused: no matching NodeSelectorTerms
- what: a hostPath is given to no group
  given: {<<: *usual, volume/v: {spec: {claimRef: *c, hostPath: {path: /srv}}}}
  disk: {handle: /srv, owned: false}
- what: NFS over IPv6
  given: {pod/p: {spec: {volumes: [{name: d, nfs: {server: "fd00::1", path: /x}}]}}}
  disk: {handle: "[fd00::1]:/x", owned: false}
- what: a kind that needs a driver
  given: {<<: *usual, volume/v: {spec: {claimRef: *c, iscsi: {}}}}
  refused: its kind is not supported
- what: CSI waits for its attachment
  given: &csi {<<: *usual, secret/s: {data: {key: b3Blbg==}},
               volume/v: {spec: {claimRef: *c, csi: {driver: d, volumeHandle: h, nodeStageSecretRef: {namespace: a, name: s}}}}}
  refused: it is not attached
- what: and then has all it needs
  given: {<<: *csi, attachment/csi-8e3bb36fda804646cae96ea9b03b4b77d9b692e45ea0ddda23cccc30a6b1c3fe: {}}
  disk: {announced: [kubernetes.io/csi/d^h], secrets: {key: open}, owned: false, growTo: 0}
- what: an attachment that is being deleted is none
  given: {<<: *csi, attachment/csi-8e3bb36fda804646cae96ea9b03b4b77d9b692e45ea0ddda23cccc30a6b1c3fe: {metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"}}}
  refused: it is not attached
- what: a driver's wishes, and a volume that has grown
  given: {<<: *csi, driver/d: {spec: {attachRequired: false, fsGroupPolicy: File}},
          claim/c: {spec: {volumeName: v}, status: {phase: Bound, conditions: [{type: FileSystemResizePending}]}}}
  disk: {announced: [], owned: true, growTo: 2147483648}
- what: a pod names a driver that is not for that
  given: {pod/p: {spec: {volumes: [{name: d, csi: {driver: d}}]}}, driver/d: {}}
  refused: volume mode "Ephemeral" not supported by driver d
- what: fsGroup applies to a file system that one node may have to itself, in whichever place that mode is
  given: &typed {<<: *usual, driver/d: {spec: {attachRequired: false}},
                 volume/v: {spec: {claimRef: *c, accessModes: [ReadOnlyMany, ReadWriteOnce], csi: &ext4 {driver: d, volumeHandle: h, fsType: ext4}}}}
  disk: {owned: true}
- what: and to one for a single pod
  given: {<<: *typed, volume/v: {spec: {claimRef: *c, accessModes: [ReadWriteOncePod], csi: *ext4}}}
  disk: {owned: true}
- what: not to a shared one
  given: &shared {<<: *typed, volume/v: {spec: {claimRef: *c, accessModes: [ReadWriteMany, ReadOnlyMany], csi: *ext4}}}
  disk: {owned: false}
- what: unless the driver says File
  given: {<<: *shared, driver/d: {spec: {attachRequired: false, fsGroupPolicy: File}}}
  disk: {owned: true}
- what: and never where it says None
  given: {<<: *typed, driver/d: {spec: {attachRequired: false, fsGroupPolicy: None}}}
  disk: {owned: false}
