# Headless Service that gives each pod a DNS name (grove-0.grove-peers). Replicas must find each other before they can
# become ready, so addresses are published immediately.
apiVersion: v1
kind: Service
metadata:
  name: grove-peers
  labels:
    app.kubernetes.io/name: grove
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: grove
  ports:
    - name: grpc
      port: 7410
      targetPort: grpc
    - name: grpc-peer
      port: 7420
      targetPort: grpc-peer
    - name: http
      port: 7430
      targetPort: http
    # - name: zookeeper
    #   port: 2181
    #   targetPort: zookeeper
---
# Client Service: routes to any ready replica. To choose a specific replica, connect to its pod name instead.
apiVersion: v1
kind: Service
metadata:
  name: grove
  labels:
    app.kubernetes.io/name: grove
spec:
  selector:
    app.kubernetes.io/name: grove
  ports:
    - name: grpc
      port: 7410
      targetPort: grpc
      # Change this to https if the client port uses TLS.
      appProtocol: kubernetes.io/h2c
    # - name: zookeeper
    #   port: 2181
    #   targetPort: zookeeper
