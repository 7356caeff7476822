name: Set up
description: Installs the languages and test tools in a node:26-bookworm container.
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version-file: packages/go/go.mod
        cache-dependency-path: "**/go.sum"
    - uses: actions/setup-python@v6
      with:
        python-version: "3.15"
    - uses: actions/setup-java@v5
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
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - shell: bash
      run: |
        git config --global --add safe.directory "$PWD"
        .ci/install-tools
