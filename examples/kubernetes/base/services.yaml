# Names for the pods. The name of a pod that is not ready stays valid, so that a slow
# node does not disappear during a run.
apiVersion: v1
kind: Service
metadata:
  name: lock
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: lock
  ports:
    - {name: agent, port: 7400, targetPort: agent}
---
apiVersion: v1
kind: Service
metadata:
  name: master
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: master
  ports:
    - {name: agent, port: 7400, targetPort: agent}
---
apiVersion: v1
kind: Service
metadata:
  name: replica
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: replica
  ports:
    - {name: agent, port: 7400, targetPort: agent}
---
apiVersion: v1
kind: Service
metadata:
  name: sentinel
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: sentinel
  ports:
    - {name: agent, port: 7400, targetPort: agent}
---
apiVersion: v1
kind: Service
metadata:
  name: resource
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: resource
  ports:
    - {name: agent, port: 7400, targetPort: agent}
---
apiVersion: v1
kind: Service
metadata:
  name: tokens
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: tokens
  ports:
    - {name: agent, port: 7400, targetPort: agent}
---
apiVersion: v1
kind: Service
metadata:
  name: postgres
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: postgres
  ports:
    - {name: agent, port: 7400, targetPort: agent}
