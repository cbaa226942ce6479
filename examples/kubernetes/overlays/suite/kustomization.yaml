# The nodes, and one run of the default suite on them. Needs storage.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - job.yaml
components:
  - ../../components/app
