# This is a component, because it must be applied before the component app. Patches in
# the base would be applied after it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: pod.yaml
    target: {kind: StatefulSet}
