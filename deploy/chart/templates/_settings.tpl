{{/* The settings that the Services, probes and volumes depend on. The chart ignores them in `settings`. */}}
{{- define "muster.fixedSettings" -}}
role data node-name bind advertise join expect listen api-listen dev
{{- end }}

{{/* The name of a setting's flag, however it is spelled. */}}
{{- define "muster.flag" -}}
{{ . | lower | replace "_" "-" }}
{{- end }}

{{/*
The settings of a role, as JSON by the name of their flag. A map is a variable's valueFrom. Takes a list of the root
and the role. Later sources win: the chart's own values, `settings`, the role's `settings`, and `env`.
*/}}
{{- define "muster.settings" -}}
{{- $root := first . }}
{{- $role := last . }}
{{- $values := $root.Values }}
{{- $all := dict }}
{{- if eq $role "core" }}
  {{- /* Kubernetes 1.35 and later copy this label from the machine. On older versions it is empty. */}}
  {{- $_ := set $all "zone" (dict "fieldRef" (dict "fieldPath" "metadata.labels['topology.kubernetes.io/zone']")) }}
  {{- $_ := set $all "max-user-message-bytes" ($values.core.maxUserMessageBytes | default "") }}
{{- end }}
{{- if or (eq $role "edge") (not (int $values.edge.replicas)) }}
  {{- $_ := set $all "origin" ($values.origins | default list) }}
{{- end }}
{{- range $prefix, $bucket := dict "file" $values.files "backup" $values.backups }}
  {{- if or $bucket.store $bucket.location }}
    {{- range $key, $value := pick $bucket "store" "location" "region" "credentials" }}
      {{- if $value }}{{ $_ := set $all (print $prefix "-" $key) $value }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $known := $root.Files.Lines "settings.txt" }}
{{- $fixed := include "muster.fixedSettings" . | splitList " " }}
{{- range list $values.settings (get $values $role).settings }}
  {{- range $key, $value := . }}
    {{- $name := include "muster.flag" $key }}
    {{- if and (has $name $known) (not (has $name $fixed)) (not (kindIs "invalid" $value)) }}
      {{- $_ := set $all $name $value }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* YAML reads a bare off as false. */}}
{{- if eq (get $all "file-store" | toString) "false" }}{{ $_ := set $all "file-store" "off" }}{{ end }}
{{- range $values.env }}
  {{- if hasPrefix "MUSTER_" .name }}
    {{- $_ := set $all (trimPrefix "MUSTER_" .name | include "muster.flag") (.valueFrom | default .value) }}
  {{- end }}
{{- end }}

{{- /* The Secret supplies the keys that have no other source. */}}
{{- $keys := list "api-key" }}
{{- range list "cluster-secret" "jwt-key" }}
  {{- if not (get $all (print . "-file")) }}{{ $keys = append $keys . }}{{ end }}
{{- end }}
{{- range $prefix, $url := dict "file" (get $all "file-store") "backup" (get $all "backup-location") }}
  {{- $credentials := get $all (print $prefix "-credentials") | default "key" | toString }}
  {{- if and (contains "://" (toString $url)) (eq $credentials "key") }}
    {{- $keys = concat $keys (list (print $prefix "-access-key") (print $prefix "-secret-key")) }}
  {{- end }}
{{- end }}
{{- range $keys }}
  {{- if not (hasKey $all .) }}
    {{- $_ := set $all . (dict "secretKeyRef" (dict "name" (include "muster.secret" $root) "key" .)) }}
  {{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* The environment of a role. Takes a list of the root and the role. Edge nodes have no part in backups. */}}
{{- define "muster.env" -}}
{{- $values := (first .).Values }}
{{- $isEdge := eq (last .) "edge" }}
{{- $verbatim := dict }}
{{- range $values.env }}{{ $_ := set $verbatim .name true }}{{ end -}}
- {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
{{- range $name, $value := include "muster.settings" . | fromJson }}
{{- $variable := print "MUSTER_" ($name | upper | replace "-" "_") }}
{{- if not (or (hasKey $verbatim $variable) (and $isEdge (hasPrefix "backup-" $name))) }}
- {name: {{ $variable }}, {{ include "muster.value" $value }}}
{{- end }}
{{- end }}
{{- range $values.env }}
{{- if not (and $isEdge (hasPrefix "MUSTER_BACKUP_" .name)) }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The value of an environment variable. Helm reads all numbers as floats, which would print as 1e+06. */}}
{{- define "muster.value" -}}
{{- if kindIs "map" . -}}
valueFrom: {{ toJson . }}
{{- else }}
{{- $items := list }}
{{- range ternary . (list .) (kindIs "slice" .) }}
{{- $items = append $items (ternary (toJson .) . (kindIs "float64" .)) }}
{{- end -}}
value: {{ join "," $items | replace "$" "$$" | quote }}
{{- end }}
{{- end }}

{{/* A port between nodes. Takes a list of the root, the role, and gossip, actor or raft. */}}
{{- define "muster.port" -}}
{{- $settings := include "muster.settings" (initial .) | fromJson }}
{{- $defaults := dict "gossip" 7946 "actor" 7947 "raft" 7948 }}
{{- get $settings (print (last .) "-port") | int | default (get $defaults (last .)) }}
{{- end }}

{{/* The seconds that a stop takes: preStop, drain-window and 30 more. Takes a list of the root and the role. */}}
{{- define "muster.stopSeconds" -}}
{{- $window := get (include "muster.settings" . | fromJson) "drain-window" | default "20s" | toString }}
{{- $start := toDate "2006" "2000" }}
{{- sub (dateModify $window $start | unixEpoch) (unixEpoch $start) | max 20 | add 40 }}
{{- end }}
