# The controllers work on what is given until they rest. Then objects say this (null: it is not there), and an event that.
- what: the smallest volume that suits is bound
  given: {claim/c: {}, volume/a: {spec: {capacity: {storage: 9Gi}}}, volume/b: {spec: {capacity: {storage: 1Gi}}},
          volume/v: {spec: {capacity: {storage: 3Gi}}}}
  then: {claim/c: {spec: {volumeName: v}, status: {phase: Bound, capacity: {storage: 3Gi}}},
         volume/v: {spec: {claimRef: {uid: uid-c}}, status: {phase: Bound}}, volume/a: &free {spec: {claimRef: null}, status: {phase: Available}}}
- what: a new volume wakes a claim
  given: {claim/c: {}, volume/v: {status: {phase: Pending}}}
  then: {claim/c: &has-v {spec: {volumeName: v}, status: {phase: Bound}}}
- what: class, access mode and volume mode must agree
  given: {claim/c: {}, volume/a: {spec: {storageClassName: x}}, volume/b: {spec: {accessModes: [ReadOnlyMany]}}, volume/d: {spec: {volumeMode: Block}}}
  then: {claim/c: &waits {status: {phase: Pending}}}
  event: "FailedBinding: no persistent volumes available for this claim and no storage class is set"
- what: a selector chooses
  given: {claim/c: {spec: {selector: {matchLabels: {disk: ssd}}}}, volume/a: {}, volume/v: {metadata: {labels: {disk: ssd}}}}
  then: {claim/c: *has-v}
- what: a volume that is kept for a claim is its own, and nobody else's
  given: {claim/b: {}, claim/c: {}, volume/v: {spec: {claimRef: {namespace: a, name: c}}}}
  then: {claim/c: *has-v, claim/b: *waits}
- what: a claim names a volume that is too small
  given: {claim/c: {spec: {volumeName: v}}, volume/v: {spec: {capacity: {storage: 1Gi}}}}
  then: {claim/c: *waits, volume/v: *free}
  event: 'VolumeMismatch: Cannot bind to requested volume "v": requested PV is too small'
- what: a claim names another one's volume
  given: {claim/b: {spec: {volumeName: v}},
          claim/c: &bound {metadata: {annotations: {pv.kubernetes.io/bind-completed: "yes"}}, spec: {volumeName: v},
                           status: {phase: Bound, capacity: {storage: 2Gi}}},
          volume/v: &of-c {spec: {claimRef: &c {namespace: a, name: c, uid: uid-c}}}}
  then: {claim/b: *waits, claim/c: *has-v}
  event: 'FailedBinding: volume "v" already bound to a different claim.'
- what: a claim loses its volume
  given: {claim/c: *bound}
  then: {claim/c: {status: {phase: Lost}}}
  event: "ClaimLost: Bound claim has lost its PersistentVolume"
- what: a second volume that was given to a claim is free again
  given: {claim/c: *bound, volume/v: *of-c, volume/w: {<<: *of-c, metadata: {annotations: {pv.kubernetes.io/bound-by-controller: "yes"}}}}
  then: {volume/w: *free}
- what: an unknown class
  given: {claim/c: &of-k {spec: {storageClassName: k}}}
  then: {claim/c: *waits}
  event: 'ProvisioningFailed: storageclass.storage.k8s.io "k" not found'
- what: a default class comes later, and waits for a pod
  given: {claim/c: {}, claim/none: {spec: {storageClassName: ""}}, volume/v: *of-k,
          class/k: {metadata: {annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}}
  then: {claim/c: *of-k, claim/none: {spec: {storageClassName: ""}}, volume/v: *free}
  event: "WaitForFirstConsumer: waiting for first consumer to be created before binding"
- what: somebody else's provisioner is asked
  given: {claim/c: *of-k, class/k: {provisioner: d, volumeBindingMode: Immediate}}
  then: {claim/c: {metadata: {annotations: {volume.kubernetes.io/storage-provisioner: d}}}}
  event: ExternalProvisioning
- what: a directory on the chosen node
  given: {claim/c: &placed {<<: *of-k, metadata: {annotations: {volume.kubernetes.io/selected-node: n1}}}, class/k: {}, node/n1: {}}
  then: {claim/c: {status: {phase: Bound}}, volume/pvc-uid-c: {spec: {csi: &directory {driver: local.troupe.io, volumeAttributes: {node: n1}}}}}
- what: the chosen node is gone
  given: {claim/c: *placed, class/k: {}}
  then: {claim/c: {metadata: {annotations: {volume.kubernetes.io/selected-node: null}}}, volume/pvc-uid-c: null}
- what: a copy is not served by an empty directory
  given: {claim/c: {<<: *placed, spec: {storageClassName: k, dataSource: {name: b}}}, class/k: {}, node/n1: {}}
  then: {volume/pvc-uid-c: null}
  event: leave out dataSource
- what: a directory grows
  given: {claim/c: &larger {<<: *bound, spec: {volumeName: v, resources: {requests: {storage: 5Gi}}}},
          volume/v: &local {metadata: &held {finalizers: [local.troupe.io/directory]},
                            spec: {claimRef: *c, csi: *directory, persistentVolumeReclaimPolicy: Delete}}}
  then: {claim/c: {status: {capacity: {storage: 5Gi}}}, volume/v: {spec: {capacity: {storage: 5Gi}}}}
- what: another volume grows by its resizer only
  given: {claim/c: *larger, volume/v: &csi {spec: {claimRef: *c, csi: &d {driver: d, volumeHandle: h}}}}
  then: {claim/c: {status: {capacity: {storage: 2Gi}}}}
  event: ExternalExpanding
- what: a retained volume is not for a new claim of the same name
  given: {claim/c: {metadata: {uid: new}}, volume/v: *of-c}
  then: {volume/v: &released {status: {phase: Released}}, claim/c: *waits}
- what: nobody deletes a path that was given by hand
  given: {volume/v: {spec: {claimRef: *c, hostPath: {path: /srv}, persistentVolumeReclaimPolicy: Delete}}}
  then: {volume/v: {status: {phase: Failed}}}
  event: VolumeFailedDelete
- what: a directory's volume waits for its node
  given: {volume/v: *local, node/n1: {}}
  then: {volume/v: {<<: *released, metadata: *held}}
- what: and goes when that has removed it
  given: {volume/v: {<<: *local, status: {reason: DirectoryRemoved}}, node/n1: {}}
  then: {volume/v: null}
- what: or is gone itself
  given: {volume/v: *local}
  then: {volume/v: null}
- what: a stale Released deletes nothing that has a claim
  given: {claim/c: *bound, volume/v: {<<: *local, status: {phase: Released}}}
  then: {volume/v: {metadata: {deletionTimestamp: null}, status: {phase: Bound}}}
- what: an ephemeral volume gets its claim
  given: {pod/p: &scratch {spec: {volumes: [{name: d, ephemeral: {volumeClaimTemplate: {<<: *of-k, metadata: {labels: {a: b}}}}}]}}}
  then: {claim/p-d: {<<: *of-k, metadata: {labels: {a: b},
         ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: uid-p, controller: true, blockOwnerDeletion: true}]}}}
- what: but takes over nobody's
  given: {pod/p: *scratch, claim/p-d: {}}
  then: {claim/p-d: {metadata: {ownerReferences: null}}}
  event: PVC a/p-d was not created for pod a/p (pod is not owner)
- what: a volume of one node is attached to one
  given: &two {claim/c: *bound, volume/v: *csi, pod/p: {}, pod/q: {spec: {nodeName: n2}}}
  then: {attachment/csi-8e3bb36fda804646cae96ea9b03b4b77d9b692e45ea0ddda23cccc30a6b1c3fe: {spec: {attacher: d, nodeName: n1}},
         attachment/csi-ecf9c6a7897b2cedb477103c9f8b0a6b5cc32bfbf60a6da4de5f729c2e7c833a: null}
  event: "FailedAttachVolume: Multi-Attach error"
- what: a volume of many to both
  given: {<<: *two, volume/v: {spec: {claimRef: *c, csi: *d, accessModes: [ReadWriteMany]}}}
  then: &at-n2 {attachment/csi-ecf9c6a7897b2cedb477103c9f8b0a6b5cc32bfbf60a6da4de5f729c2e7c833a: {spec: {nodeName: n2}}}
- what: a driver that does not attach
  given: {<<: *two, driver/d: {spec: {attachRequired: false}}}
  then: &not-at-n1 {attachment/csi-8e3bb36fda804646cae96ea9b03b4b77d9b692e45ea0ddda23cccc30a6b1c3fe: null}
- what: it moves when its pod has ended
  given: &moving {<<: *two, pod/p: {status: {phase: Succeeded}}, node/n1: {},
                  attachment/csi-8e3bb36fda804646cae96ea9b03b4b77d9b692e45ea0ddda23cccc30a6b1c3fe: {}}
  then: {<<: [*at-n2, *not-at-n1], node/n1: {status: {volumesAttached: null}}}
- what: but not while the node has it mounted
  given: {<<: *moving, node/n1: {status: {volumesInUse: [kubernetes.io/csi/d^h]}}}
  then: {node/n1: {status: {volumesAttached: [{name: kubernetes.io/csi/d^h, devicePath: ""}]}},
         attachment/csi-ecf9c6a7897b2cedb477103c9f8b0a6b5cc32bfbf60a6da4de5f729c2e7c833a: null}
