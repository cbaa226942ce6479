# The cluster file for chaos run --on remote. Within the namespace, the address of a
# pod is its name and the name of its Service.
nodes:
  - {name: lock1, agent: "lock-0.lock:7400", roles: [lock]}
  - {name: lock2, agent: "lock-1.lock:7400", roles: [lock]}
  - {name: lock3, agent: "lock-2.lock:7400", roles: [lock]}
  - {name: lock4, agent: "lock-3.lock:7400", roles: [lock]}
  - {name: lock5, agent: "lock-4.lock:7400", roles: [lock]}
  - {name: master, agent: "master-0.master:7400", roles: [master]}
  - {name: replica1, agent: "replica-0.replica:7400", roles: [replica]}
  - {name: replica2, agent: "replica-1.replica:7400", roles: [replica]}
  - {name: sentinel1, agent: "sentinel-0.sentinel:7400", roles: [sentinel]}
  - {name: sentinel2, agent: "sentinel-1.sentinel:7400", roles: [sentinel]}
  - {name: sentinel3, agent: "sentinel-2.sentinel:7400", roles: [sentinel]}
  - {name: resource, agent: "resource-0.resource:7400", roles: [resource]}
  - {name: tokens, agent: "tokens-0.tokens:7400", roles: [tokens]}
  - {name: postgres, agent: "postgres-0.postgres:7400", roles: [postgres]}
