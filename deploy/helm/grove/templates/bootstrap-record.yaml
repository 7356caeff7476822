# The pods record here that the cluster exists, so that losing all volumes never yields an empty cluster. It is rendered without data, so
# that applying it again changes nothing.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "grove.metadata" (list . "-bootstrap" (include "grove.retained" . | fromYaml)) | nindent 2 }}
