# The pod needs no network.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: merge
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: lockchaos
      app.kubernetes.io/component: merge
  policyTypes: [Ingress, Egress]
