claim: {apiVersion: v1, kind: PersistentVolumeClaim, plural: persistentvolumeclaims, metadata: {namespace: a},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}, status: {phase: Pending}}
volume: {apiVersion: v1, kind: PersistentVolume, plural: persistentvolumes,
         spec: {accessModes: [ReadWriteOnce], capacity: {storage: 2Gi}}, status: {phase: Available}}
pod: {apiVersion: v1, kind: Pod, plural: pods, metadata: {namespace: a},
      spec: {nodeName: n1, containers: [{name: main, image: x}], volumes: [{name: d, persistentVolumeClaim: {claimName: c}}]}}
node: {apiVersion: v1, kind: Node, plural: nodes, status: {phase: Running}}
secret: {apiVersion: v1, kind: Secret, plural: secrets, metadata: {namespace: a}}
class: {apiVersion: storage.k8s.io/v1, kind: StorageClass, plural: storageclasses,
        provisioner: local.troupe.io, volumeBindingMode: WaitForFirstConsumer}
driver: {apiVersion: storage.k8s.io/v1, kind: CSIDriver, plural: csidrivers}
attachment: {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, plural: volumeattachments,
             spec: {nodeName: n1, source: {persistentVolumeName: v}}, status: {attached: true}}
