# The volume for results. It is separate, so that "kubectl delete -k" of an overlay
# does not delete the results.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - results.yaml
components:
  - ../components/app
