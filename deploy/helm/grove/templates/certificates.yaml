{{- if eq .Values.tls.mode "cert-manager" -}}
{{- $name := include "grove.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $issuers := dict "client" (.Values.tls.issuerRef | default (dict "name" (printf "%s-clients" $name) "kind" "Issuer")) "peer" (dict "name" (printf "%s-peers" $name) "kind" "Issuer") -}}
{{- $ownKey := dict "algorithm" "ECDSA" "size" 256 -}}
{{- /* Without an algorithm, cert-manager creates an RSA key, which is the only kind that Vault's default role signs. */ -}}
{{- $keys := dict "client" (ternary $ownKey (.Values.tls.privateKey | default dict) (empty .Values.tls.issuerRef)) "peer" $ownKey -}}
{{- $secretLabels := include "grove.overlay" (list .Values.commonLabels (include "grove.selector" . | fromYaml)) -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "grove.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
{{- range $kind, $subject := dict "client" "clients" "peer" "replicas" }}
{{- with include (printf "grove.%sTlsSecret" $kind) $ }}
{{- if not (and (eq $kind "client") $.Values.tls.issuerRef) }}
---
# Clients and peers have separate CAs, because any holder of a certificate from the peer CA can act as a replica.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "grove.metadata" (list $ (printf "-%s-authority" $kind)) | nindent 2 }}
spec:
  isCA: true
  commonName: {{ $name }} {{ $subject }}
  secretName: {{ $name }}-{{ $kind }}-authority
  secretTemplate:
    labels:
      {{- $secretLabels | nindent 6 }}
  # Ten years. A renewal keeps the key, so that the certificates that the CA has issued stay valid.
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
  issuerRef:
    name: {{ $name }}-self-signed
    kind: Issuer
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "grove.metadata" (list $ (printf "-%ss" $kind)) | nindent 2 }}
spec:
  ca:
    secretName: {{ $name }}-{{ $kind }}-authority
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "grove.metadata" (list $ (printf "-%s-tls" $kind)) | nindent 2 }}
spec:
  secretName: {{ . | quote }}
  secretTemplate:
    labels:
      {{- $secretLabels | nindent 6 }}
  dnsNames:
    {{- include "grove.dnsNames" (list $ $kind $namespace) | trim | nindent 4 }}
  {{- if eq $kind "client" }}
  commonName: {{ $name | quote }}
  # For `kubectl port-forward`.
  ipAddresses: [127.0.0.1, "::1"]
  usages: [digital signature, key encipherment, server auth]
  {{- else }}
  usages: [digital signature, key encipherment, server auth, client auth]
  {{- end }}
  privateKey:
    {{- merge (dict "rotationPolicy" "Always") (get $keys $kind) | toYaml | nindent 4 }}
  issuerRef:
    {{- get $issuers $kind | toYaml | nindent 4 }}
{{- end }}
{{- end }}
{{- with include "grove.cliTlsSecret" . }}
---
# Admits the `grove` command of the chart's own pods. Its permissions come from the superuser's password.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "grove.metadata" (list $ "-cli-tls") | nindent 2 }}
spec:
  secretName: {{ . | quote }}
  secretTemplate:
    labels:
      {{- $secretLabels | nindent 6 }}
  commonName: {{ $name }}-cli
  usages: [digital signature, key encipherment, client auth]
  privateKey:
    {{- merge (dict "rotationPolicy" "Always") $keys.client | toYaml | nindent 4 }}
  issuerRef:
    {{- toYaml $issuers.client | nindent 4 }}
{{- end }}
{{- end }}
