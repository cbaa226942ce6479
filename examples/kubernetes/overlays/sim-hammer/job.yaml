# A simulated week. Change the number of shards in two places: completions, and after the "/" below.
apiVersion: batch/v1
kind: Job
metadata:
  name: sim-sweep
spec:
  completions: 20
  template:
    spec:
      containers:
        - name: chaos
          args: [hammer, --faults, random, --on, sim, --guard, none, --for, 168h, --seed, "1",
                 --shard, $(JOB_COMPLETION_INDEX)/20, --results, /results/sim-sweep]
          # chaos uses as many processors as these limits allow.
          resources:
            requests: {cpu: "1", memory: 512Mi}
            limits: {cpu: "2", memory: 512Mi}
