# Builds the release of a tag, and keeps it with the workflow run. Nothing is published to a registry or as a GitHub release.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Read the Node.js version of the base image
        id: node
        run: sed -nE 's/^ARG BASE_IMAGE=node:([0-9.]+).*/version=\1/p' deploy/Dockerfile >>"$GITHUB_OUTPUT"
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ steps.node.outputs.version }}
      - uses: actions/setup-go@v7
        with:
          go-version-file: packages/go/tools/go.mod
          cache: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: npm run release -- --tag "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: grove-${{ github.ref_name }}
          path: dist/release
          if-no-files-found: error
  # Go looks up the version of a module in a subdirectory under a tag with that prefix.
  tag-go-module:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - run: git push origin "HEAD:refs/tags/packages/go/$GITHUB_REF_NAME"
