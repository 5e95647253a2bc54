# SPDX-License-Identifier: BSD-3-Clause
name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          # Debian 12 has the versions of the linters that decide.
          - {name: debian-12, image: 'debian:12', command: .ci/run}
          # Debian builds with Clang 22.  This image has the other compiler.
          - name: gcc-16
            image: gcc:16
            command: QUICKSTART_CONFIGURE=--enable-werror ./quickstart check && make -C build analyze
          - name: debian-13
            image: debian:13
            command: >-
              ./quickstart && QUICKSTART_PACKAGES='valgrind clang-tidy-22 abigail-tools spin qemu-system-x86
              busybox-static xz-utils zstd ibverbs-providers libqpid-proton11-dev python3-qpid-proton
              libsqlite3-dev'
              ./quickstart check && make -C build -j"$(nproc)" check
    container:
      image: ${{ matrix.image }}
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
      - run: ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.name }}
          path: build*/**/*.log
  all:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get -q update && apt-get -q install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: .ci/run --all
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-all
          path: build*/**/*.log
  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        group: [packages, programs, lives, clusters, builds, simulators]
    env:
      LONG_STEPS: ${{ matrix.group }}
    container:
      image: debian:12
      # An overlay cannot write to the container's own file system.
      volumes: [/var/cache/cluster-executive]
      options: --privileged --init
    steps:
      - run: >-
          apt-get -q update && apt-get -q install --yes --no-install-recommends ca-certificates git
          check clang-22 llvm-22 libclang-rt-22-dev libqpid-proton11-dev python3 nftables iproute2 procps
          build-essential debhelper dh-python debootstrap gpg gpg-agent systemd e2fsprogs rpm
          qemu-system-x86 qemu-user busybox-static valgrind spin
          python3-qpid-proton xz-utils zstd ibverbs-providers openssh-client libwrap0 libsqlite3-dev
          gcc-i686-linux-gnu gcc-s390x-linux-gnu gcc-aarch64-linux-gnu
          libc6-dev-i386-cross libc6-dev-s390x-cross libc6-dev-arm64-cross
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # This installs what the build needs, and builds.
      - run: ./quickstart check
      - run: make -C build -j"$(nproc)" check-all-long
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-long-${{ matrix.group }}
          path: |
            build/long/*.log
            build/fuzz/*.log
            build/fuzz/*-*
