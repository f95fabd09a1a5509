{{/*
The keys of values.yaml, which templates cannot read, by section. skipUpgradeCheck has no effect, but
--reuse-values copies it from the defaults of 0.5.
*/}}
{{- define "muster.knownValues" -}}
"": [image, secret, origins, settings, env, secretFiles, volumes, volumeMounts, podSecurityContext, securityContext,
  serviceAccountName, core, edge, backups, restore, files, networkPolicy, serviceMonitor, global, enabled]
image: [repository, tag, pullSecrets]
core: [replicas, storage, storageClassName, resources, maxUserMessageBytes, requireZones, nodeSelector, tolerations,
  settings, maxStopDelaySeconds, skipUpgradeCheck]
edge: [replicas, resources, nodeSelector, tolerations, settings]
backups: [location, region, credentials]
restore: [enabled, at, cluster, identity]
files: [store, region, credentials]
networkPolicy: [enabled, clientsFrom, apiFrom]
serviceMonitor: [enabled, labels, interval, tlsConfig]
{{- end }}

{{/* A line for each value that has no effect. */}}
{{- define "muster.warnings" -}}
{{- range $section, $known := include "muster.knownValues" . | fromYaml }}
{{- range $key, $_ := ternary $.Values (index $.Values $section) (eq $section "") }}
{{- if not (has $key $known) }}
WARNING: {{ print $section "." $key | trimPrefix "." }} is ignored, because the chart has no such value.
{{- end }}
{{- end }}
{{- end }}
{{- $sections := dict "" .Values "core." .Values.core "edge." .Values.edge }}
{{- range $prefix, $section := $sections }}
{{- range $key, $_ := $section.settings }}
{{- $name := include "muster.flag" $key }}
{{- if has $name (include "muster.fixedSettings" $ | splitList " ") }}
WARNING: {{ $prefix }}settings.{{ $key }} is ignored, because the chart controls it.
{{- else if not (has $name ($.Files.Lines "settings.txt")) }}
WARNING: {{ $prefix }}settings.{{ $key }} is ignored, because Muster {{ $.Chart.AppVersion }} has no such setting.
{{- end }}
{{- end }}
{{- end }}
{{- range $role := list "core" "edge" }}
{{- $own := include "muster.ownSettings" (list $ $role) | fromJson }}
{{- range $key, $_ := $.Values.settings }}
{{- if and (hasKey $own (include "muster.flag" $key)) (int (get $.Values $role).replicas) }}
WARNING: settings.{{ $key }} is ignored on {{ $role }} pods, because the chart sets it. Use {{ $role }}.settings.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
