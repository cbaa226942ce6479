# Joins the shards of a sweep. Needs storage, but no nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - job.yaml
  - network.yaml
components:
  - ../../components/app
