version: "2"
run:
  build-tags: [endure]
linters:
  default: standard
  enable:
    - bodyclose
    - depguard
    - errorlint
    - gocritic
    - lll
    - misspell
    - revive
    - unconvert
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*bufio.Writer).Write # keeps its first error for Flush
        - (*bufio.Writer).WriteString
    lll:
      line-length: 160
      tab-width: 4
    # docs/imports_test.go checks the order of the layers. These rules are stricter, mostly to keep the
    # SDK small. Most deny this whole module except the listed packages; a trailing $ means an exact match.
    depguard:
      rules:
        leaves:
          list-mode: lax
          files: ["**/core/sample/*.go", "**/core/record/*.go", "**/core/format/*.go", "**/core/published/*.go", "**/core/spelling/*.go", "**/core/protocol/driverpb/*.go", "**/internal/values/errkind/*.go", "**/core/engine/internal/keysample/*.go", "**/core/clock/*.go", "**/core/disk/*.go", "**/internal/plugin/safetext/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
        files:
          list-mode: lax
          files: ["**/internal/values/yamlfile/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/spelling$, github.com/benchctl/benchctl/internal/values/input$, github.com/benchctl/benchctl/internal/values/limits$, github.com/benchctl/benchctl/internal/values/secret$]
        network:
          list-mode: lax
          files: ["**/core/network/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/internal/values/errkind$, github.com/benchctl/benchctl/internal/deployment/prereq$]
        links:
          list-mode: lax
          files: ["**/*.go", "!**/core/network/*.go", "!$test"]
          deny:
            - {pkg: github.com/vishvananda/netlink, desc: only core/network changes the kernel's network}
            - {pkg: github.com/google/nftables, desc: only core/network changes the kernel's network}
        load:
          list-mode: lax
          files: ["**/core/load/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/sample$]
        recovery:
          list-mode: lax
          files: ["**/core/recovery/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/record$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/core/stats$]
        driver:
          list-mode: lax
          files: ["**/core/driver/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "an author reads this package, and nothing beneath it but core/sample"}
          allow: [github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/core/spelling$]
        protocol:
          list-mode: lax
          files: ["**/core/protocol/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/load$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/record$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/plugin/safetext$, github.com/benchctl/benchctl/internal/values/recipetimeout$]
        engine:
          list-mode: lax
          files: ["**/core/engine/*.go", "**/core/engine/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/engine/internal/keysample$, github.com/benchctl/benchctl/core/engine/internal/freshness$, github.com/benchctl/benchctl/core/engine/internal/ophistory$, github.com/benchctl/benchctl/core/engine/internal/journal$, github.com/benchctl/benchctl/core/engine/internal/ledger$, github.com/benchctl/benchctl/core/format$, github.com/benchctl/benchctl/core/load$, github.com/benchctl/benchctl/core/protocol$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/record$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/plugin/heartbeatkey$, github.com/benchctl/benchctl/internal/plugin/quota$, github.com/benchctl/benchctl/internal/values/warning$, github.com/benchctl/benchctl/internal/values/nativelock$]
        plugin:
          list-mode: lax
          files: ["**/core/plugin/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/clock$, github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/engine$, github.com/benchctl/benchctl/internal/plugin/failover$, github.com/benchctl/benchctl/core/load$, github.com/benchctl/benchctl/core/protocol$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/record$, github.com/benchctl/benchctl/core/sample$]
        foreign:
          list-mode: lax
          files: ["**/core/foreign/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/engine$, github.com/benchctl/benchctl/core/plugin$, github.com/benchctl/benchctl/core/protocol$, github.com/benchctl/benchctl/core/sample$]
        client:
          list-mode: lax
          files: ["**/core/client/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/clock$, github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/internal/deployment/upsert$, github.com/benchctl/benchctl/core/load$, github.com/benchctl/benchctl/core/protocol$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/record$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/deployment/storeprobe$, github.com/benchctl/benchctl/internal/deployment/envvars$, github.com/benchctl/benchctl/internal/values/serverenv$, github.com/benchctl/benchctl/internal/values/transport$, github.com/benchctl/benchctl/internal/values/secret$]
        conformance:
          list-mode: lax
          files: ["**/core/conformance/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: testing, desc: "benchctl runs the suite too"}
          allow: [github.com/benchctl/benchctl/core/client$, github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/load$, github.com/benchctl/benchctl/core/node$, github.com/benchctl/benchctl/core/protocol$, github.com/benchctl/benchctl/core/record$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/core/spelling$]
        drivertest:
          list-mode: lax
          files: ["**/core/driver/drivertest/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/client$, github.com/benchctl/benchctl/core/conformance$, github.com/benchctl/benchctl/core/disk$, github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/internal/deployment/scrape$, github.com/benchctl/benchctl/core/plugin$, github.com/benchctl/benchctl/internal/testing/testenv$]
        plugins:
          list-mode: lax
          files: ["**/plugins/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "a plugin knows the SDK alone"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/driver/drivertest$, github.com/benchctl/benchctl/core/plugin$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/plugins]
        raftstore:
          list-mode: lax
          files: ["**/plugins/raftembed/internal/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: the store knows nothing of benchctl}
          allow: [github.com/benchctl/benchctl/plugins/raftembed/internal]
        commands:
          list-mode: lax
          files: ["**/cmd/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl/internal/analysis, desc: "a command displays the verdict of core/results, and judges nothing itself"}
        sqlite:
          list-mode: lax
          files: ["**/*.go", "!**/core/archive/**", "!$test"]
          deny:
            - {pkg: github.com/mattn/go-sqlite3, desc: only core/archive knows SQLite}
            - {pkg: database/sql, desc: only core/archive knows SQL}
  exclusions:
    generated: lax
    presets: [std-error-handling]
    rules:
      - path: _test\.go
        linters: [errcheck, bodyclose, lll]
      - path: plugins/starter/optional/ # unused parameter names document the API for plugin authors
        text: unused-parameter
        linters: [revive]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
