# Change the number of shards in two places: completions, and after the "/" below.
apiVersion: batch/v1
kind: Job
metadata:
  name: sim-sweep
spec:
  completions: 4
  template:
    spec:
      containers:
        - name: chaos
          args: [run, /etc/chaos/suite/suite.yaml, --on, sim, --jobs, "1",
                 --shard, $(JOB_COMPLETION_INDEX)/4, --results, /results/sim-sweep]
          volumeMounts:
            - {name: suite, mountPath: /etc/chaos/suite, readOnly: true}
      volumes:
        - name: suite
          configMap: {name: suite}
