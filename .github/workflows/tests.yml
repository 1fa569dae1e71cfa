name: Tests on each system

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: The main commands of the installed package
        run: npx --no-install vitest run --config vitest.system.config.ts test/main-commands
      - run: npm test
        if: ${{ !cancelled() }}
      - run: npm run test:slow
        if: ${{ !cancelled() }}
