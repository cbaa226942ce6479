# The nodes. Each agent controls one server at a time, which listens on the loopback
# address of the pod. The overlays add the runs.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - nodes.yaml
  - services.yaml
  - network.yaml
components:
  - ../components/node
  - ../components/app
# The names have no hash, so that Jobs and the CronJob always use the newest content.
generatorOptions:
  disableNameSuffixHash: true
# Create this file yourself. It is not in git: (umask 077; head -c 32 /dev/urandom | base64 > base/token)
secretGenerator:
  - name: token
    files: [token]
configMapGenerator:
  - name: cluster
    files: [cluster.yaml]
