# The pod of all nodes, as a patch for each StatefulSet.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: any
spec:
  podManagementPolicy: Parallel
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The pause process is then process 1 and reaps orphans.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      # Spread the pods over the machines.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: lockchaos
      containers:
        - name: node
          image: lockchaos
          imagePullPolicy: IfNotPresent
          args: [node, --listen, ":7400", --token-file, /etc/chaos/token/token]
          env:
            - {name: TMPDIR, value: /work}
            - {name: HOME, value: /work}
          ports:
            - {name: agent, containerPort: 7400}
          readinessProbe:
            exec:
              command: [chaos, node, --check, "127.0.0.1:7400", --token-file, /etc/chaos/token/token]
            periodSeconds: 5
            timeoutSeconds: 5
          # Many tries, because a restart would spoil the current run.
          livenessProbe:
            exec:
              command: [chaos, node, --check, "127.0.0.1:7400", --token-file, /etc/chaos/token/token]
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          # No processor limit: it would slow down the node like a fault.
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: token, mountPath: /etc/chaos/token, readOnly: true}
            - {name: work, mountPath: /work}
            - {name: shm, mountPath: /dev/shm}
      volumes:
        - name: token
          secret: {secretName: token, defaultMode: 0440}
        - name: work
          emptyDir: {sizeLimit: 1Gi}
        - name: shm
          emptyDir: {medium: Memory, sizeLimit: 128Mi}
