# Builds the container image, and uses it as docs/operations/installation.md describes. Nothing is pushed to a registry.
name: Image
on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      COMPOSE_FILE: deploy/compose/compose.yaml
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Give the files the modes of a clone with umask 027
        run: chmod -R g-w,o-rwx .
      - name: Build the image, and start three replicas
        run: docker compose up --build --wait --wait-timeout 120
      - name: Write with the CLI, and read with a JSON call
        run: |
          docker compose exec -T grove-1 grove create /hello world
          data=$(curl --fail-with-body --json '{"path": "/hello"}' http://127.0.0.1:7411/grove.v1.CoordinationService/GetData | jq -r .data)
          test "$(base64 --decode <<<"$data")" = world
      - if: failure()
        run: docker compose logs
      - if: always()
        run: docker compose down --volumes
