# Generated from deploy/helm/grove by `npm run fix`. See docs/operations/kustomize.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: grove
spec:
  template:
    spec:
      containers:
        - name: replica
          env:
            - name: GROVE_FOUR_LETTER_WORDS
              value: srvr,isro,ruok,mntr,conf
            - name: GROVE_ZOOKEEPER
              value: "true"
            - name: GROVE_ZOOKEEPER_PORT
              value: "2181"
          ports:
            - containerPort: 2181
              name: zookeeper
