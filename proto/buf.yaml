version: v2
modules:
  - path: .
lint:
  use:
    - STANDARD
    - COMMENTS
breaking:
  use:
    - WIRE_JSON
  # Replicas never exchange JSON.
  ignore_only:
    FIELD_SAME_NAME: [grove/peer]
    FIELD_SAME_JSON_NAME: [grove/peer]
