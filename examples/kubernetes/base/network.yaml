# Nodes and runners can reach only the agents' port and the cluster's DNS. The agents
# still ask for the token.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: agents
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: lockchaos
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values: [lock, master, replica, sentinel, resource, tokens, postgres, runner]
  policyTypes: [Ingress, Egress]
  ingress:
    - from: &app
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: lockchaos
      ports:
        - {port: 7400, protocol: TCP}
  egress:
    - to: *app
      ports:
        - {port: 7400, protocol: TCP}
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
          podSelector:
            matchLabels:
              k8s-app: kube-dns
      ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
