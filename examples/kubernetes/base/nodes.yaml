# The number of nodes of each kind. components/node has the pod, the same for all.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lock
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: lock
spec:
  replicas: 5
  serviceName: lock
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: master
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: master
spec:
  replicas: 1
  serviceName: master
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: replica
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: replica
spec:
  replicas: 2
  serviceName: replica
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sentinel
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: sentinel
spec:
  replicas: 3
  serviceName: sentinel
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: resource
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: resource
spec:
  replicas: 1
  serviceName: resource
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tokens
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: tokens
spec:
  replicas: 1
  serviceName: tokens
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
  labels: &labels
    app.kubernetes.io/name: lockchaos
    app.kubernetes.io/component: postgres
spec:
  replicas: 1
  serviceName: postgres
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
