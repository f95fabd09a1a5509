{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ .Release.Name }}}
spec:
  podSelector: {matchLabels: {app: {{ quote .Release.Name }}}}
  policyTypes: [Ingress]
  ingress:
  - from: [{podSelector: {matchLabels: {app: {{ quote .Release.Name }}}}}]
    ports: [{port: 7946, protocol: UDP}, {port: 7946}, {port: 7947}, {port: 7948}]
  - from: {{ toJson .Values.networkPolicy.clientsFrom }}
    ports: [{port: 8000}]
  - from: {{ toJson .Values.networkPolicy.apiFrom }}
    ports: [{port: 8001}]
{{- end }}
