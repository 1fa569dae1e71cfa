name: Checks

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      # The scripts install Debian 12's packages, as root.
      image: node:20-bookworm
      # System tests create network namespaces, and wait for orphaned processes to disappear.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # The tests of upgrades build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      # The checkout belongs to the runner's user, not to root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: The gate, for each change
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
        timeout-minutes: 60
      - name: All checks, each night and on request
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/full
