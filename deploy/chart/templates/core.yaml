{{- if lt (int .Values.core.replicas) 3 }}{{ fail "core.replicas must be at least 3" }}{{ end }}
{{- $labels := include "muster.labels" (list . "core") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ .Release.Name }}-core}
spec:
  serviceName: {{ .Release.Name }}-core
  replicas: {{ .Values.core.replicas }}
  podManagementPolicy: Parallel # the first three pods bootstrap the cluster together
  minReadySeconds: 15 # lets leadership move back to a restarted pod before the next one stops
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      # One core pod per machine: losing two at once would lose the majority.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {{ $labels }}}}
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        {{- if .Values.core.requireZones }}
        whenUnsatisfiable: DoNotSchedule
        minDomains: 3
        {{- else }}
        whenUnsatisfiable: ScheduleAnyway
        {{- end }}
        labelSelector: {matchLabels: {{ $labels }}}
      {{- with .Values.core.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.core.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- include "muster.pod" . | nindent 6 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: muster
        {{- include "muster.container" . | nindent 8 }}
        args:
        - serve
        - --role={{ if int .Values.edge.replicas }}core{{ else }}both{{ end }}
        - --data=/data
        - --expect=3
        {{- include "muster.args" . | nindent 8 }}
        env:
        {{- include "muster.env" . | nindent 8 }}
        # Kubernetes 1.35 and later copy this label from the machine. On older versions it is empty.
        - {name: MUSTER_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
        {{- include "muster.setting" (list "max-user-message-bytes" .Values.core.maxUserMessageBytes) | nindent 8 }}
        {{- if not (int .Values.edge.replicas) }}
        {{- include "muster.setting" (list "origin" .Values.origins) | nindent 8 }}
        {{- end }}
        {{- with .Values.backups.location }}
        {{- include "muster.setting" (list "backup-location" .) | nindent 8 }}
        {{- include "muster.bucket" (list $ "backup" $.Values.backups) | trim | nindent 8 }}
        {{- end }}
        resources: {{ toJson .Values.core.resources }}
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: {{ .Values.core.storage }}}}
      {{- with .Values.core.storageClassName }}
      storageClassName: {{ quote . }}
      {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ .Release.Name }}-core}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ $labels }}}
