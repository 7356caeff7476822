# A three-replica development cluster on one machine:
#
#   docker compose --file deploy/compose/compose.yaml up --build --wait
#
# The cluster has no TLS or access control, so its ports are published on loopback only.
name: grove

x-environment: &environment
  GROVE_MEMBERS: 1=grove-1:7420,2=grove-2:7420,3=grove-3:7420
  GROVE_DATA_DIR: /var/lib/grove
  GROVE_FORM: "true"
  GROVE_INSECURE: "true"
  GROVE_ZOOKEEPER: "true"
  # Without a value, Compose passes the variable on from your shell, if it is set there.
  GROVE_SUPERUSER_DIGEST:

x-replica: &replica
  image: grove:0.6.0
  # The image is built locally, by the service grove-1. It is not in a registry.
  pull_policy: never
  restart: unless-stopped
  # Must exceed GROVE_SHUTDOWN_QUORUM_WAIT_MS (0 by default) plus GROVE_SHUTDOWN_TIMEOUT_MS (10 s by default).
  stop_grace_period: 30s
  # A replica derives its data limit from this value.
  mem_limit: 2g
  ulimits:
    nofile: 65536
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    # The image has no curl.
    test: [CMD, node, -e, "fetch('http://localhost:7430/readyz').then((response) => process.exit(response.ok ? 0 : 1))"]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 60s

services:
  grove-1:
    <<: *replica
    build:
      context: ../..
      dockerfile: deploy/Dockerfile
    environment:
      <<: *environment
      GROVE_REPLICA: "1"
    ports: ["127.0.0.1:7411:7410", "127.0.0.1:7431:7430", "127.0.0.1:2181:2181"]
    volumes: ["data-1:/var/lib/grove"]

  grove-2:
    <<: *replica
    environment:
      <<: *environment
      GROVE_REPLICA: "2"
    ports: ["127.0.0.1:7412:7410", "127.0.0.1:7432:7430", "127.0.0.1:2182:2181"]
    volumes: ["data-2:/var/lib/grove"]

  grove-3:
    <<: *replica
    environment:
      <<: *environment
      GROVE_REPLICA: "3"
    ports: ["127.0.0.1:7413:7410", "127.0.0.1:7433:7430", "127.0.0.1:2183:2181"]
    volumes: ["data-3:/var/lib/grove"]

volumes:
  data-1:
  data-2:
  data-3:
