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
    # docs/imports_test.go checks the order of the stages. These rules are stricter, mostly to keep the
    # SDK small. Most deny this whole module except the listed packages; a trailing $ means an exact match.
    depguard:
      rules:
        leaves:
          list-mode: lax
          files: ["**/core/sample/*.go", "**/core/protocol/driverpb/*.go", "**/internal/model/record/*.go", "**/internal/text/usererr/*.go", "**/internal/loadgen/verify/keysample/*.go", "**/internal/deploy/emulate/disk/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/internal/moreslices$]
        files:
          list-mode: lax
          files: ["**/internal/text/yamlfile/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/internal/text/usererr$, github.com/benchctl/benchctl/internal/text/input$, github.com/benchctl/benchctl/internal/text/limits$, github.com/benchctl/benchctl/internal/text/secret$]
        network:
          list-mode: lax
          files: ["**/internal/deploy/emulate/network/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/internal/text/usererr$, github.com/benchctl/benchctl/internal/deploy/prereq$]
        links:
          list-mode: lax
          files: ["**/*.go", "!**/internal/deploy/emulate/network/*.go", "!$test"]
          deny:
            - {pkg: github.com/vishvananda/netlink, desc: only internal/deploy/emulate/network changes the kernel's network}
            - {pkg: github.com/google/nftables, desc: only internal/deploy/emulate/network changes the kernel's network}
        load:
          list-mode: lax
          files: ["**/internal/model/load/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/sample$]
        recovery:
          list-mode: lax
          files: ["**/internal/archive/recovery/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/internal/model/record$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/model/stats$]
        driver:
          list-mode: lax
          files: ["**/core/driver/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "an author reads this package, so it imports only core/sample and helpers for text"}
          allow: [github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/text/input$, github.com/benchctl/benchctl/internal/text/usererr$]
        protocol:
          list-mode: lax
          files: ["**/internal/loadgen/protocol/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/model/load$, github.com/benchctl/benchctl/internal/model/record$, github.com/benchctl/benchctl/internal/moreslices$, github.com/benchctl/benchctl/internal/text/escape$]
        engine:
          list-mode: lax
          files: ["**/internal/loadgen/engine/*.go", "**/internal/loadgen/verify/*/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/loadgen/protocol$, github.com/benchctl/benchctl/internal/loadgen/quota$, github.com/benchctl/benchctl/internal/loadgen/verify/, github.com/benchctl/benchctl/internal/model/load$, github.com/benchctl/benchctl/internal/model/record$, github.com/benchctl/benchctl/internal/model/warning$, github.com/benchctl/benchctl/internal/text/format$, github.com/benchctl/benchctl/internal/moreslices$]
        plugin:
          list-mode: lax
          files: ["**/core/plugin/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: github.com/goccy/go-yaml, desc: "YAML stays out of plugins"}
            - {pkg: go.yaml.in/yaml, desc: "YAML stays out of plugins"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/loadgen/engine$, github.com/benchctl/benchctl/internal/loadgen/failover$, github.com/benchctl/benchctl/internal/loadgen/protocol$, github.com/benchctl/benchctl/internal/model/load$, github.com/benchctl/benchctl/internal/model/record$]
        foreign:
          list-mode: lax
          files: ["**/internal/loadgen/foreign/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/internal/loadgen/engine$, github.com/benchctl/benchctl/core/plugin$, github.com/benchctl/benchctl/internal/loadgen/protocol$, github.com/benchctl/benchctl/core/sample$]
        client:
          list-mode: lax
          files: ["**/internal/deploy/client/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/core/protocol/driverpb$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/deploy/process$, github.com/benchctl/benchctl/internal/loadgen/protocol$, github.com/benchctl/benchctl/internal/model/dimension$, github.com/benchctl/benchctl/internal/model/load$, github.com/benchctl/benchctl/internal/model/record$, github.com/benchctl/benchctl/internal/model/storeoption$, github.com/benchctl/benchctl/internal/text/secret$, github.com/benchctl/benchctl/internal/text/usererr$, github.com/benchctl/benchctl/internal/moreslices$]
        conformance:
          list-mode: lax
          files: ["**/internal/deploy/conformance/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
            - {pkg: testing, desc: "benchctl runs the suite too"}
          allow: [github.com/benchctl/benchctl/internal/deploy/client$, github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/internal/model/load$, github.com/benchctl/benchctl/internal/deploy/node$, github.com/benchctl/benchctl/internal/loadgen/protocol$, github.com/benchctl/benchctl/internal/model/record$, github.com/benchctl/benchctl/internal/model/warning$, github.com/benchctl/benchctl/core/sample$, github.com/benchctl/benchctl/internal/text/usererr$, github.com/benchctl/benchctl/internal/moreslices$]
        drivertest:
          list-mode: lax
          files: ["**/core/driver/drivertest/*.go", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl, desc: "this package may import only those that its rule allows"}
          allow: [github.com/benchctl/benchctl/internal/deploy/client$, github.com/benchctl/benchctl/internal/deploy/conformance$, github.com/benchctl/benchctl/internal/deploy/emulate/disk$, github.com/benchctl/benchctl/core/driver$, github.com/benchctl/benchctl/internal/execute/scrape$, github.com/benchctl/benchctl/core/plugin$, github.com/benchctl/benchctl/internal/testing/testenv$]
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
          files: ["**/internal/cli/**", "!$test"]
          deny:
            - {pkg: github.com/benchctl/benchctl/internal/analysis/judging/judge, desc: "a command displays the verdict of internal/analysis/results, and judges nothing itself"}
        sqlite:
          list-mode: lax
          files: ["**/*.go", "!**/internal/archive/**", "!**/internal/testing/**", "!$test"]
          deny:
            - {pkg: github.com/mattn/go-sqlite3, desc: only internal/archive knows SQLite}
            - {pkg: database/sql, desc: only internal/archive knows SQL}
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
