# Core nodes in three zones, plus three edge nodes, so the cluster survives the loss of a zone.
# Set the image, and set MUSTER_ORIGIN to your web app's origin.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../../../deploy
images:
- {name: muster, newName: registry.example/muster, newTag: VERSION}
patches:
# A core pod stays pending rather than share a zone with another, because its volume would pin it to that zone.
- target: {kind: StatefulSet, name: muster-core}
  patch: |
    - {op: replace, path: /spec/template/spec/topologySpreadConstraints/0/whenUnsatisfiable, value: DoNotSchedule}
    - {op: add, path: /spec/template/spec/topologySpreadConstraints/0/minDomains, value: 3}
- patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: muster-edge}
    spec:
      replicas: 3
      template:
        spec:
          containers:
          - name: muster
            env:
            - {name: MUSTER_ORIGIN, value: "https://app.example"}
