{{/* The labels of the pods of a role. Takes a list of the root and the role. */}}
{{- define "muster.labels" -}}
{app: {{ (first .).Release.Name | quote }}, role: {{ last . }}}
{{- end }}

{{- define "muster.secret" -}}
{{ .Values.secret | default .Release.Name }}
{{- end }}

{{/* An environment variable from the Secret. Takes a list of the root and the name of a flag. */}}
{{- define "muster.secretSetting" -}}
- name: MUSTER_{{ last . | upper | replace "-" "_" }}
  valueFrom: {secretKeyRef: {name: {{ include "muster.secret" (first .) | quote }}, key: {{ last . }}}}
{{- end }}

{{/* An environment variable. Takes a list of the name of a flag and its value. Helm reads all numbers as floats. */}}
{{- define "muster.setting" -}}
{{- $value := last . }}
{{- if kindIs "slice" $value }}{{ $value = join "," $value }}{{ end }}
{{- if kindIs "float64" $value }}{{ $value = toJson $value }}{{ end -}}
- {name: MUSTER_{{ first . | upper | replace "-" "_" }}, value: {{ $value | toString | replace "$" "$$" | quote }}}
{{- end }}

{{/* The region and credentials of a bucket. Takes a list of the root, the prefix of the flags and the values. */}}
{{- define "muster.bucket" -}}
{{- $prefix := index . 1 }}
{{- with (last .).region }}
{{ include "muster.setting" (list (print $prefix "-region") .) }}
{{- end }}
{{- if (last .).credentials }}
{{ include "muster.setting" (list (print $prefix "-credentials") (last .).credentials) }}
{{- else }}
{{ include "muster.secretSetting" (list (first .) (print $prefix "-access-key")) }}
{{ include "muster.secretSetting" (list (first .) (print $prefix "-secret-key")) }}
{{- end }}
{{- end }}

{{/* The fields of a pod's spec that both roles share. */}}
{{- define "muster.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false # avoids warnings about unknown settings such as MUSTER_PORT
terminationGracePeriodSeconds: 60 # preStop + drain-window + 20 s
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- end }}

{{/* The fields of a container that both roles share. */}}
{{- define "muster.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
# The port opens only after the node finds its cluster, so allow up to a day for its peers to start.
startupProbe: {httpGet: {path: /healthz, port: 8000}, periodSeconds: 2, failureThreshold: 43200}
livenessProbe: {httpGet: {path: /healthz, port: 8000}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6}
# Keep this probe: it stops Kubernetes from taking down a second core pod while one copies its data.
readinessProbe: {httpGet: {path: /readyz, port: 8000}, periodSeconds: 2, timeoutSeconds: 5}
lifecycle: {preStop: {sleep: {seconds: 10}}} # keep serving while Services remove the pod
{{- end }}

{{- define "muster.args" -}}
{{- $core := print .Release.Name "-core" -}}
- --node-name=$(NAME)
- --bind=0.0.0.0
- --advertise=$(IP)
- --join={{ $core }}-0.{{ $core }}:7946,{{ $core }}-1.{{ $core }}:7946,{{ $core }}-2.{{ $core }}:7946
- --listen=0.0.0.0:8000
- --api-listen=0.0.0.0:8001
{{- end }}

{{- define "muster.env" -}}
- {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
{{- range list "cluster-secret" "jwt-key" "api-key" }}
{{ include "muster.secretSetting" (list $ .) }}
{{- end }}
{{- with .Values.files.store }}
{{ include "muster.setting" (list "file-store" .) }}
{{- include "muster.bucket" (list $ "file" $.Values.files) }}
{{- end }}
{{- range $name, $value := .Values.settings }}
{{ include "muster.setting" (list $name $value) }}
{{- end }}
{{- range .Values.env }}
- {{ toJson . }}
{{- end }}
{{- end }}
