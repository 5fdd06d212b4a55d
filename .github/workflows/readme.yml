# Runs the README's two commands. CONTRIBUTING.md describes the full checks.
name: README

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  commands:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # some tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: go run ./cmd/picklock compare --impl published
      # With CI=true, a test fails instead of skipping if an optional program is missing.
      - run: env -u CI go test ./...
