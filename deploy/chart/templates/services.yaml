{{- $core := include "muster.labels" (list . "core") -}}
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-core}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they can become ready
  selector: {{ $core }}
  ports:
  - {name: gossip, port: {{ include "muster.port" (list . "core" "gossip") }}}
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-api} # for your backend
spec:
  selector: {{ $core }}
  ports:
  - {name: api, port: 8001}
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}} # for clients and Pusher's HTTP API: route the paths in docs/operations/proxies.md here
spec:
  selector: {{ if int .Values.edge.replicas }}{{ include "muster.labels" (list . "edge") }}{{ else }}{{ $core }}{{ end }}
  ports:
  - {name: clients, port: 80, targetPort: 8000}
