# The steps are explained in stories_test.cpp.
- rule: ordinals come in order and go in reverse, and wait for one that is not ready
  of: sts
  spec: {replicas: 3, serviceName: db}
  steps: |
    pods 0; has pod/0 {metadata: {name: w-0}, spec: {hostname: w-0, subdomain: db}}
    ready 0; pods 0 1; ready 1; ready 2; status {replicas: 3, readyReplicas: 3, currentReplicas: 3}
    unready 0; spec {replicas: 1}; pods 0 1 2
    ready 0; pods 0 1 2-; gone; pods 0 1-
    event SuccessfulDelete: delete Pod w-2 in StatefulSet w successful
- rule: parallel pods wait for nobody, from the start ordinal on
  of: sts
  spec: {replicas: 2, podManagementPolicy: Parallel, ordinals: {start: 5}}
  steps: |
    pods 5 6; spec {ordinals: {start: 6}}; pods 5- 6 7; spec {replicas: 0}; pods 5- 6- 7-
- rule: a pod has no successor until it is gone
  of: sts
  steps: ready 0; delete 0; wait 3600; pods 0-; gone; pods 0
- rule: the next ordinal waits for minReadySeconds
  of: sts
  spec: {replicas: 2, minReadySeconds: 10}
  steps: |
    ready 0; wait 9; pods 0; status {availableReplicas: 0}; wait 1; pods 0 1; status {availableReplicas: 1}
- rule: an update goes from the highest ordinal, and a rollback uses the old revision
  of: sts
  spec: {replicas: 2}
  steps: |
    ready 0; ready 1; image 2; pods 0 1-; gone; pods 0 1:2; status {currentReplicas: 1, updatedReplicas: 1}
    ready 1:2; gone; ready 0:2; status {currentReplicas: 2, updatedReplicas: 2}
    image 1; gone; ready 1; gone; ready 0; count revision 2
    spec {revisionHistoryLimit: 0}; has revision/* {revision: 3}
- rule: a pod comes back on its side of the partition
  of: sts
  spec: {replicas: 2, revisionHistoryLimit: 0, updateStrategy: {rollingUpdate: {partition: 1}}}
  steps: |
    ready 0; ready 1; image 2; gone; ready 1:2; pods 0 1:2
    delete *; gone; ready 0; ready 1:2
    spec {updateStrategy: {rollingUpdate: {partition: 0}}}; gone; pods 0:2 1:2
- rule: maxUnavailable ordinals are replaced at a time
  of: sts
  spec: {replicas: 4, podManagementPolicy: Parallel, updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}}
  steps: ready *; image 2; pods 0 1 2- 3-; gone; pods 0 1 2:2 3:2; ready 3:2; pods 0 1- 2:2 3:2
- rule: a parallel set gets out of a bad update
  of: sts
  spec: {replicas: 2, podManagementPolicy: Parallel}
  steps: ready *; image 2; gone; pods 0 1:2; image 3; pods 0 1:2-; gone; pods 0 1:3
- rule: ordinals are updated on delete
  of: sts
  spec: {updateStrategy: {type: OnDelete}}
  steps: ready 0; image 2; pods 0; delete 0; gone; pods 0:2
- rule: a pod that fails again and again is replaced ever later
  of: sts
  remembers: true
  steps: |
    exit 0 1; pods 0; event RecreatingFailedPod: StatefulSet default/w is recreating failed Pod w-0
    exit 0 1; pods; wait 1; exit 0 1; wait 1; pods; wait 1; pods 0
- rule: an ordinal has the same claim again
  of: sts
  spec:
    volumeClaimTemplates: &claims
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
    template: {spec: {volumes: [{name: data, emptyDir: {}}, {name: tmp, emptyDir: {}}]}}
  steps: |
    spec {replicas: 0}; gone; has claim/data-w-0 {metadata: {labels: {app: w}, ownerReferences: null}}
    spec {replicas: 1}; count claim 1
    has pod/0 {spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data-w-0}}, {name: tmp}]}}
    ready 0; drop claim/data-w-0; delete 0; gone; pods; event pvc data-w-0 is being deleted
    put claim/data-w-0 {metadata: {finalizers: null}}; pods 0; count claim 1
- rule: claims get the owner with which they are to go
  of: sts
  spec:
    volumeClaimTemplates: *claims
    persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  steps: |
    delete 0; gone; has claim/data-w-0 {metadata: {ownerReferences: [{kind: StatefulSet}]}}
    spec {replicas: 0}; has claim/data-w-0 {metadata: {ownerReferences: [{kind: Pod, name: w-0}]}}
    gone; spec {replicas: 1}; pods
    spec {persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}}
    pods 0; has claim/data-w-0 {metadata: {ownerReferences: null}}
- rule: orphans are adopted and run on
  of: sts
  steps: |
    ready 0; put pod/0 {metadata: {ownerReferences: null}}; put revision/* {metadata: {ownerReferences: null}}
    has pod/0 {metadata: {ownerReferences: [{name: w}]}}; count revision 1; status {readyReplicas: 1}
- rule: a revision's name that somebody else has is a collision
  of: sts
  steps: |
    put revision/* {metadata: {ownerReferences: null, labels: null}}; status {collisionCount: 1}; count revision 2
- rule: an ordinal that is refused is told of
  of: sts
  refused: true
  spec: {template: {spec: {serviceAccountName: robot}}}
  steps: |
    wait 1; event FailedCreate: create Pod w-0 in StatefulSet w failed error: pods "w-0" is forbidden
    put account/robot {}; wait 1; pods 0
