# Tests that are too slow for every commit, and fresh seeds, which can find a fault that is older than the commit.
name: Scheduled
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm run test:long -- --no-skips
          - npm run simulate -- --seeds 3000 --from "$GROVE_TEST_SEED"
          - npm run explore
          - npm run chaos -- --minutes 45
          - npm run fuzz -- --minutes 20 --from "$GROVE_TEST_SEED"
          # The property tests in these two tiers read GROVE_TEST_SEED.
          - npm run test -- --no-skips
          - npm run test:extended -- --no-skips
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: node:26-bookworm
      options: --privileged --init
    env:
      GROVE_BROWSER_REQUIRED: "1"
      GROVE_TEST_SEED: ${{ github.run_number }}0000
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Install the emulator for the arm64 archive
        if: contains(matrix.command, 'test:long')
        run: apt-get install -qq -y --no-install-recommends qemu-user-static libc6-arm64-cross libstdc++6-arm64-cross libatomic1-arm64-cross
      - name: Install Gradle
        if: contains(matrix.command, 'test:long')
        run: |
          micromamba create --quiet --yes --no-deps --prefix /usr/local/lib/grove-gradle --channel conda-forge gradle=9
          echo /usr/local/lib/grove-gradle/bin >>"$GITHUB_PATH"
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ strategy.job-index }}
          include-hidden-files: true
          if-no-files-found: ignore
          path: |
            .grove/**/*.log
            .grove/**/history.jsonl
            .grove/**/violations.txt

  # GitHub's runners lack cgroups v1. Set the repository variable KUBERNETES_RUNNER to the label of a runner that meets the requirements
  # in test/kubernetes/cluster/README.md. Without it, this job is skipped.
  kubernetes:
    if: vars.KUBERNETES_RUNNER != ''
    runs-on: ${{ vars.KUBERNETES_RUNNER }}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm run test:kubernetes -- --no-skips
