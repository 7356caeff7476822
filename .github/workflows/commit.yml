# The scripts of `npm run test:all`, as parallel jobs. test/repository/tiers.test.ts checks that none is missing.
name: Commit
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  test:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm run verify -- --no-skips
          - npm run test -- --no-skips
          - npm run test:extended -- --no-skips --project simulation
          - npm run test:extended -- --no-skips --project thorough
          - npm run test:extended -- --no-skips --project planted
          - npm run test:extended -- --no-skips --project cluster --shard 1/3
          - npm run test:extended -- --no-skips --project cluster --shard 2/3
          - npm run test:extended -- --no-skips --project cluster --shard 3/3
          - npm run test:extended -- --no-skips --project load
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container:
      image: node:26-bookworm
      # Tests create network namespaces and mounts, and check that orphaned processes disappear.
      options: --privileged --init
    env:
      GROVE_BROWSER_REQUIRED: "1"
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: ${{ matrix.command }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ strategy.job-index }}
          include-hidden-files: true
          if-no-files-found: ignore
          path: |
            .grove/test-durations.json
            .grove/test/**/*.log
