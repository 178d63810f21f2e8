name: Long runs

on:
  schedule:
    - cron: "17 2 * * *"
    - cron: "17 5 * * 0"
  push:
    branches: [main]
    # The oracles, and the bugs that are planted for them.
    paths: ["verify/**", "test/calls/languages/**", "cli/conform/calls/**"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  verify:
    name: ${{ matrix.arguments }}
    strategy:
      fail-fast: false
      matrix:
        arguments: >-
          ${{ fromJSON(github.event_name == 'push' && '["planted"]'
          || github.event.schedule == '17 5 * * 0' && '["weekly"]'
          || '["full", "search --minutes 60"]') }}
    runs-on: ubuntu-latest
    # The tests use Debian's Chromium and cross compilers. Some mount small disks, and some capture packets.
    container:
      image: node:26-bookworm
      options: --init --privileged
    timeout-minutes: 180
    env:
      CI: "true"
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - name: npm run verify -- ${{ matrix.arguments }}
        shell: bash
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          source .ci/install all
          npm ci
          npm run verify -- ${{ matrix.arguments }}
      - name: Keep what the search has found
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: findings of ${{ matrix.arguments }}
          if-no-files-found: ignore
          path: |
            verify/fuzz/findings
            /tmp/hawser-nemesis-*
