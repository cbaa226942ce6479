# Joins the shards of the Job sim-sweep into one result. Run it when all shards are done.
apiVersion: batch/v1
kind: Job
metadata:
  name: merge
spec:
  activeDeadlineSeconds: 3600
  backoffLimit: 1
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
      - action: FailJob
        onExitCodes:
          containerName: chaos
          operator: In
          values: [1, 2, 3, 64]
  template:
    metadata:
      labels:
        app.kubernetes.io/component: merge
    spec:
      restartPolicy: Never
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
        - name: chaos
          image: lockchaos
          imagePullPolicy: IfNotPresent
          args: [merge, /results/sim-sweep, --results, /results]
          env:
            - {name: TMPDIR, value: /work}
            - {name: HOME, value: /work}
          resources:
            requests: {cpu: 400m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: results, mountPath: /results}
            - {name: work, mountPath: /work}
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: results}
        - name: work
          emptyDir: {sizeLimit: 2Gi}
