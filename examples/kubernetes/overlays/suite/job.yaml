# One run of the default suite. It waits for all nodes of the cluster file, and ends
# after activeDeadlineSeconds.
apiVersion: batch/v1
kind: Job
metadata:
  name: suite
spec:
  activeDeadlineSeconds: 7200
  ttlSecondsAfterFinished: 604800
  backoffLimit: 2
  # Only an error of the machine is repeated, never an unwanted result.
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
      - action: FailJob
        onExitCodes:
          containerName: wait
          operator: In
          values: [64]
  template:
    metadata:
      labels:
        app.kubernetes.io/component: runner
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The pause process is then process 1 and reaps orphans.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: wait
          image: lockchaos
          imagePullPolicy: IfNotPresent
          command: [sh, -euc]
          args:
            # Exit code 64 is a wrong token. A node may still restart with the new one, so
            # the script gives up after about five minutes.
            - |
              sed -n 's/.*agent: *"\([^"]*\)".*/\1/p' /etc/chaos/cluster/cluster.yaml | while read -r agent; do
                wrong=0
                until chaos node --check "$agent" --token-file /etc/chaos/token/token; do
                  [ $? -ne 64 ] || wrong=`expr $wrong + 1`
                  [ $wrong -lt 150 ] || exit 64
                  sleep 2
                done
              done
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: token, mountPath: /etc/chaos/token, readOnly: true}
            - {name: cluster, mountPath: /etc/chaos/cluster, readOnly: true}
      containers:
        - name: chaos
          image: lockchaos
          imagePullPolicy: IfNotPresent
          args: [run, default, --on, remote, --cluster, /etc/chaos/cluster/cluster.yaml,
                 --token-file, /etc/chaos/token/token, --results, /results]
          env:
            - {name: TMPDIR, value: /work}
            - {name: HOME, value: /work}
          resources:
            requests: {cpu: 400m, memory: 512Mi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: token, mountPath: /etc/chaos/token, readOnly: true}
            - {name: cluster, mountPath: /etc/chaos/cluster, readOnly: true}
            - {name: results, mountPath: /results}
            - {name: work, mountPath: /work}
            - {name: shm, mountPath: /dev/shm}
      volumes:
        - name: token
          secret: {secretName: token, defaultMode: 0440}
        - name: cluster
          configMap: {name: cluster}
        - name: results
          persistentVolumeClaim: {claimName: results}
        - name: work
          emptyDir: {sizeLimit: 2Gi}
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 256Mi}
