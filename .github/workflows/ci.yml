# SPDX-License-Identifier: BSD-3-Clause
name: CI
on: [push, pull_request]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: debian:bookworm
      # The cluster tests make network and mount namespaces.  Some tests need an init that reaps.
      options: --privileged --init
    steps:
      # Without git, the checkout is an archive without history.
      - run: apt-get -q update && apt-get -q install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # The upgrade tests build the released commits.
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: build*/**/*.log
