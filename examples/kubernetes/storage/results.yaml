apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: results
spec:
  # For one machine at a time. For several machines, use storage-shared.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi
