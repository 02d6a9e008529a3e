# The .deb. .ci/dist sets the variables and runs nfpm in the tree that it packs as the tarball.
name: benchctl
version: ${VERSION}
arch: ${ARCH}
section: devel
maintainer: The benchctl authors
homepage: https://github.com/benchctl/benchctl
license: MIT
description: |
  benchmark tool for coordination stores
  benchctl runs the same versioned workload against etcd, ZooKeeper, Consul, kine,
  NATS, PostgreSQL, Redis and other stores, records every operation in an SQLite
  file, and compares and charts the results.
depends:
  - libc6 (>= ${LIBC_VERSION})
suggests:
  - postgresql
  - python3
  - python3-kazoo
  - redis-server
  - zookeeper
contents:
  - {src: bin/*, dst: /usr/bin/}
  - {src: share/man/man1/*, dst: /usr/share/man/man1/}
  - {src: share/doc/benchctl, dst: /usr/share/doc/benchctl, type: tree}
  - {src: share/benchctl, dst: /usr/share/benchctl, type: tree}
  - {src: share/bash-completion/completions/benchctl, dst: /usr/share/bash-completion/completions/benchctl}
  - {src: share/zsh/site-functions/_benchctl, dst: /usr/share/zsh/vendor-completions/_benchctl}
  - {src: share/fish/vendor_completions.d/benchctl.fish, dst: /usr/share/fish/vendor_completions.d/benchctl.fish}
