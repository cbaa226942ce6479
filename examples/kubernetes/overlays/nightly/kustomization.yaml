# The nodes, and the full suite every night. Needs storage.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - cronjob.yaml
components:
  - ../../components/app
