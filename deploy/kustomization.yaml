# The kustomize base for the overlays in ../docs/examples/kubernetes. You can also apply kubernetes.yaml directly.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- kubernetes.yaml
