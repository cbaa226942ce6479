# The same volume, for pods on several machines. The storage class must support
# ReadWriteMany. The access mode of a claim cannot be changed later.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../storage
patches:
  - target: {kind: PersistentVolumeClaim, name: results}
    patch: |
      - {op: replace, path: /spec/accessModes, value: [ReadWriteMany]}
