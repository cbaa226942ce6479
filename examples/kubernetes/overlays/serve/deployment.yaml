# The web page with saved runs. It has no login, so it listens on the loopback address
# of the pod. Only "kubectl port-forward" reaches it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: serve
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: &labels
      app.kubernetes.io/name: lockchaos
      app.kubernetes.io/component: serve
  template:
    metadata:
      labels: *labels
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: serve
          image: lockchaos
          imagePullPolicy: IfNotPresent
          args: [serve, --addr, "127.0.0.1:8080", --results, /results]
          env:
            - {name: TMPDIR, value: /work}
            - {name: HOME, value: /work}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: results, mountPath: /results, readOnly: true}
            - {name: work, mountPath: /work}
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: results}
        - name: work
          emptyDir: {sizeLimit: 2Gi}
