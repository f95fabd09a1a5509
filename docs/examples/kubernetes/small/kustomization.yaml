# Three pods that each store data and accept clients. Set the image, and set MUSTER_ORIGIN to your web app's origin.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../../../deploy
images:
- {name: muster, newName: registry.example/muster, newTag: VERSION}
patches:
- target: {kind: StatefulSet, name: muster-core}
  patch: |
    - {op: test, path: /spec/template/spec/containers/0/args/1, value: --role=core}
    - {op: replace, path: /spec/template/spec/containers/0/args/1, value: --role=both}
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --rebalance}
    - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: MUSTER_ORIGIN, value: "https://app.example"}}
- patch: "{apiVersion: v1, kind: Service, metadata: {name: muster}, spec: {selector: {role: core}}}"
- patch: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: muster-edge}, $patch: delete}"
- patch: "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: muster-edge}, $patch: delete}"
