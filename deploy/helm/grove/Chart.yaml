apiVersion: v2
name: grove
description: A coordination service with ZooKeeper's data model and guarantees, for gRPC and ZooKeeper clients.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
keywords: [zookeeper, coordination, locks, leader-election, service-discovery]
