# 20,000 seeds of the simulation, 1,000 for each pod. A pod uses one processor and no
# node. Change the number of shards in two places: completions, and after the "/" below.
apiVersion: batch/v1
kind: Job
metadata:
  name: sim-sweep
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 5
  backoffLimitPerIndex: 2
  # Only an error of the machine is repeated, never an unwanted result.
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
      - action: FailIndex
        onExitCodes:
          containerName: chaos
          operator: In
          values: [1, 2, 3, 64]
  template:
    metadata:
      labels:
        app.kubernetes.io/component: sim-sweep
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
          args: [run, redlock/hammer, --on, sim, --seeds, 1-20000, --jobs, "1",
                 --shard, $(JOB_COMPLETION_INDEX)/20, --results, /results/sim-sweep]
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
