# The Job of sim-sweep, with the random faults of chaos hammer in place of seeds.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../sim-sweep
patches:
  - path: job.yaml
