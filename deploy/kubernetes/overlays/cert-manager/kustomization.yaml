# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
  - authorities.yaml
  - certificates.yaml
  - namespace.yaml
patches:
  - path: role-binding.yaml
    target:
      kind: RoleBinding
      name: grove
  - path: stateful-set.yaml
    target:
      kind: StatefulSet
      name: grove
  - patch: '{"$patch":"delete","apiVersion":"v1","kind":"ServiceAccount","metadata":{"name":"grove-certificates"}}'
    target:
      kind: ServiceAccount
      name: grove-certificates
  - patch: '{"$patch":"delete","apiVersion":"v1","kind":"Secret","metadata":{"name":"grove-authorities"}}'
    target:
      kind: Secret
      name: grove-authorities
  - patch: '{"$patch":"delete","apiVersion":"rbac.authorization.k8s.io/v1","kind":"Role","metadata":{"name":"grove:to-upgrade-without-tls-add-the-component-insecure"}}'
    target:
      kind: Role
      name: grove:to-upgrade-without-tls-add-the-component-insecure
  - patch: '{"$patch":"delete","apiVersion":"rbac.authorization.k8s.io/v1","kind":"Role","metadata":{"name":"grove-certificates"}}'
    target:
      kind: Role
      name: grove-certificates
  - patch: '{"$patch":"delete","apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding","metadata":{"name":"grove-certificates"}}'
    target:
      kind: RoleBinding
      name: grove-certificates
  - patch: '{"$patch":"delete","apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"grove-certificates"}}'
    target:
      kind: Deployment
      name: grove-certificates
replacements:
  - source:
      kind: ConfigMap
      name: grove-namespace
      fieldPath: data.namespace
    targets:
      - select:
          kind: Certificate
          name: grove-client-tls
        fieldPaths:
          - spec.dnsNames.3
        options:
          delimiter: "."
          index: 1
      - select:
          kind: Certificate
          name: grove-client-tls
        fieldPaths:
          - spec.dnsNames.4
        options:
          delimiter: "."
          index: 2
      - select:
          kind: Certificate
          name: grove-client-tls
        fieldPaths:
          - spec.dnsNames.5
        options:
          delimiter: "."
          index: 1
      - select:
          kind: Certificate
          name: grove-client-tls
        fieldPaths:
          - spec.dnsNames.6
        options:
          delimiter: "."
          index: 2
      - select:
          kind: Certificate
          name: grove-client-tls
        fieldPaths:
          - spec.dnsNames.7
        options:
          delimiter: "."
          index: 1
      - select:
          kind: Certificate
          name: grove-client-tls
        fieldPaths:
          - spec.dnsNames.8
        options:
          delimiter: "."
          index: 2
