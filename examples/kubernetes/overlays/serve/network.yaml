# The pod sends no requests.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: serve
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: lockchaos
      app.kubernetes.io/component: serve
  policyTypes: [Ingress, Egress]
