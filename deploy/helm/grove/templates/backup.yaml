{{- if .Values.backup.enabled -}}
{{- $name := include "grove.name" . -}}
{{- $endpoints := list -}}
{{- range until (int (max 1 .Values.replicaCount)) -}}
{{- $endpoints = append $endpoints (printf "%s-%d.%s-peers:7410" $name . $name) -}}
{{- end -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "grove.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  # A missed run, for example because a node was down, can still start within this time.
  startingDeadlineSeconds: 7200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      {{- omit (include "grove.metadata" (list . "") | fromYaml) "name" "namespace" | toYaml | nindent 6 }}
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          {{- include "grove.podMetadata" (list . "grove-backup") | nindent 10 }}
        spec:
          {{- include "grove.jobPodDefaults" . | nindent 10 }}
          containers:
            - name: save
              {{- include "grove.containerDefaults" . | nindent 14 }}
              command: [tini, --, grove]
              args: [backup, save, --dir, /backup, --keep, {{ int .Values.backup.keep | quote }}]
              # The pods are listed individually, so that the backup can be taken from a follower.
              env:
                {{- include "grove.commandEnv" (list . (join "," $endpoints)) | nindent 16 }}
              resources:
                {{- toYaml .Values.backup.resources | nindent 16 }}
              volumeMounts:
                - name: backup
                  mountPath: /backup
                {{- include "grove.commandMounts" . | nindent 16 }}
          volumes:
            - name: backup
              persistentVolumeClaim:
                claimName: {{ $name }}-backup
            {{- include "grove.commandVolumes" . | nindent 12 }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "grove.metadata" (list . "-backup" (include "grove.retained" . | fromYaml)) | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- $existing := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "%s-backup" $name) }}
  {{- include "grove.storageClass" (list . .Values.backup.storageClass $existing.spec) | nindent 2 }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
{{- end }}
