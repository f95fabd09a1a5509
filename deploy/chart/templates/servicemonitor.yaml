{{- if .Values.serviceMonitor.enabled -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-metrics
  labels: {{ include "muster.labels" (list . "metrics") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # the metrics of an unready node matter most
  selector: {app: {{ quote .Release.Name }}}
  ports:
  - {name: api, port: 8001}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.serviceMonitor.labels }}
spec:
  selector: {matchLabels: {{ include "muster.labels" (list . "metrics") }}}
  endpoints:
  - port: api
    interval: {{ .Values.serviceMonitor.interval }}
    {{- if get (include "muster.settings" (list . "core") | fromJson) "api-tls-cert" }}
    scheme: https
    tlsConfig: {{ .Values.serviceMonitor.tlsConfig | default dict | toJson }}
    {{- end }}
    # The alerts expect one job per cluster, with "muster" in its name.
    relabelings: [{targetLabel: job, replacement: "muster/{{ .Release.Namespace }}/{{ .Release.Name }}"}]
{{- end }}
