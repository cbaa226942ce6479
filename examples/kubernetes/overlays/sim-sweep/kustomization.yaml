# Seeds of the simulation, in many pods. Needs storage, but no nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - job.yaml
  - network.yaml
components:
  - ../../components/app
