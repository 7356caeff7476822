name: Set up
description: Installs the languages and test tools in a node:26-bookworm container.
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      with:
        go-version-file: packages/go/go.mod
        cache-dependency-path: "**/go.sum"
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    - uses: stCarolas/setup-maven@v5
      with:
        maven-version: 3.10.3
    - uses: dtolnay/rust-toolchain@v1
      with:
        toolchain: "1.100"
        components: rustfmt, clippy
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        micromamba-binary-path: /usr/local/bin/micromamba
    # This script also installs Python, because actions/setup-python has no builds for Debian.
    - shell: bash
      run: |
        git config --global --add safe.directory "$PWD"
        .ci/install-tools
