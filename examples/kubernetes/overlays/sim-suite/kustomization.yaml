# The Job of sim-sweep, with the tests of suite.yaml in place of seeds.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../sim-sweep
configMapGenerator:
  - name: suite
    files: [suite.yaml] # add the files that it names
    options:
      labels: {app.kubernetes.io/name: lockchaos}
patches:
  - path: job.yaml
