# The pods need no network.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sim-sweep
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: lockchaos
      app.kubernetes.io/component: sim-sweep
  policyTypes: [Ingress, Egress]
