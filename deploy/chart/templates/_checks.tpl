{{/* The keys of values.yaml, which templates cannot read, by section. */}}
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

{{/*
Explains why the core pods must not be replaced yet, or is empty. Kubernetes replaces the first pod even if another is
down, and pods of 0.4 cannot delay their stop. From then on, the new pods pause the rollout with their readiness.
*/}}
{{- define "muster.holdReason" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (print .Release.Name "-core") }}
{{- if and $live (not .Values.core.skipUpgradeCheck) }}
  {{- $hasSafeStop := regexMatch "--safe-stop|MUSTER_SAFE_STOP" (toJson $live.spec.template) }}
  {{- $isHeld := hasKey ($live.metadata.annotations | default dict) "muster/held" }}
  {{- $ready := int $live.status.readyReplicas }}
  {{- $replicas := min $live.spec.replicas .Values.core.replicas | int }}
  {{- if and (or $isHeld (not $hasSafeStop)) (ge $ready 2) (lt $ready $replicas) }}
    {{- printf "only %d of %d are ready" $ready $replicas }}
  {{- end }}
{{- end }}
{{- end }}
