# A web page with the results. Needs storage, but no nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - deployment.yaml
  - network.yaml
components:
  - ../../components/app
