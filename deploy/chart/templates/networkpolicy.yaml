{{- if .Values.networkPolicy.enabled }}
{{- $ports := list }}
{{- range $role := list "core" "edge" }}
  {{- $ports = append $ports (printf "{port: %s, protocol: UDP}" (include "muster.port" (list $ $role "gossip"))) }}
  {{- range list "gossip" "actor" "raft" }}
    {{- $ports = append $ports (printf "{port: %s}" (include "muster.port" (list $ $role .))) }}
  {{- end }}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ .Release.Name }}}
spec:
  podSelector: {matchLabels: {app: {{ quote .Release.Name }}}}
  policyTypes: [Ingress]
  ingress:
  - from: [{podSelector: {matchLabels: {app: {{ quote .Release.Name }}}}}]
    ports: [{{ uniq $ports | join ", " }}]
  - from: {{ toJson .Values.networkPolicy.clientsFrom }}
    ports: [{port: 8000}]
  - from: {{ toJson .Values.networkPolicy.apiFrom }}
    ports: [{port: 8001}]
{{- end }}
