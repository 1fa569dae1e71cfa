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
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && 90 || 360 }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The tests of upgrades build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      # The runner's AppArmor also applies in a privileged container. A job with `container:` could not run this step on the runner.
      - name: Allow user namespaces, and an rsyslogd with a temporary configuration
        run: |
          sudo sysctl --ignore --write kernel.apparmor_restrict_unprivileged_userns=0
          if sudo grep -q '^rsyslogd ' /sys/kernel/security/apparmor/profiles; then
            sudo apparmor_parser --remove /etc/apparmor.d/usr.sbin.rsyslogd
          fi
      # The scripts install Debian 12's packages, as root, who does not own the checkout. System tests create network namespaces and
      # loop devices, and wait for orphaned processes to disappear.
      - name: The gate for each change, and all checks each night and on request
        env:
          SCRIPT: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && '.ci/run' || '.ci/full' }}
        run: >-
          docker run --rm --privileged --init --volume /dev:/dev --volume /var/tmp --volume "$PWD:/adrift" --workdir /adrift node:26-bookworm
          sh -c "git config --system --add safe.directory '*' && $SCRIPT"

  audit:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: The packages that users install
        run: npm audit --omit=dev
      # Some development packages reach users in bundles.
      - name: All packages
        if: ${{ !cancelled() }}
        run: npm audit --audit-level=high
