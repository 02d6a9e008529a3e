package nats

import (
	"errors"
	"fmt"
	"regexp"

	"github.com/nats-io/nats-server/v2/conf"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

const (
	optionStorage = "storage"
	inMemory      = "memory"
)

// serverConfig is the family of options that become settings of nats.conf.
var serverConfig = serverconfig.Family{Store: name, Option: "config.*", Nested: true, Refused: []serverconfig.Refusal{
	serverconfig.UpperCase,
	serverconfig.Refuse("name a key in this block, after a dot", `(jetstream|cluster)$`),
	serverconfig.Refuse(serverconfig.Addresses,
		`(cluster\.)?(listen|port|host|net|(client_|cluster_)?advertise)`, `https?|(https?|monitor|prof)_port|http_base_path|websocket|ws|mqtt`),
	serverconfig.Refuse(serverconfig.Directories, `(jetstream\.)?store(_?dir)?|(log|pid)_?file|ports_file_dir`),
	serverconfig.Refuse(serverconfig.Membership, `server_name|cluster\.(name|routes)|gateway|leaf(nodes)?|jetstream\.(extension_hint|unique_tag)`),
	serverconfig.Refuse(serverconfig.Access,
		`(cluster\.)?(tls|authorization|permissions)|accounts|no_auth_user|default_sentinel|system(_account)?|proxies|proxy_protocol`,
		`(root_)?operators?|roots?|trusted(_keys)?|(accounts?_)?resolver.*`),
	serverconfig.Refuse(serverconfig.Outside, `(.*\.)?include|(remote_)?syslog|ocsp.*|jetstream\.tpm`),
	serverconfig.Refuse("the bucket depends on it", `jetstream\.enabled?|no_header_support|no_sys.*|mappings|maps|default_js_domain`),
	serverconfig.Refuse("set nats.sync-interval instead", `(jetstream\.)?sync(_interval)?`),
}}

// secretSettings has every name of JetStream's current and previous encryption key. It also covers a key that is
// misplaced, or written inside its block, because a failed or skipped run is archived too.
var secretSettings = []string{"config.key", "config.*.key", "config.*_key", "config.ek", "config.*.ek", "config.*_ek", "config.jetstream"}

// checkConfig rejects the settings that are reserved for benchctl, or that would have no effect.
func checkConfig(setup driver.Setup) error {
	switch storage := setup.Option(optionStorage); {
	case storage == "":
	case storage != "file" && storage != inMemory:
		return fmt.Errorf("invalid nats.storage %q: want file or memory", storage)
	case setup.External:
		return errors.New("nats.storage applies only to clusters that benchctl deploys: omit it, and create the bucket with that storage")
	}
	family := serverConfig
	if setup.Nodes == 1 {
		family.Refused = append([]serverconfig.Refusal{serverconfig.Refuse("a single node has no cluster", `cluster`)}, family.Refused...)
	}
	return family.Check(setup)
}

// barePattern matches a switch or a size such as 8MB, which NATS accepts only without quotes. It omits 2m, which
// NATS would then read as two million instead of two minutes.
var barePattern = regexp.MustCompile(`^([0-9]+([kKMgGtT]|(?i:[kmgt](b|ib?)))|(?i:on|off|yes|no))$`)

// wordList matches a list whose items have no quotes, such as [10ms, 50ms].
var wordList = regexp.MustCompile(`^\[[\w .,:-]+\]$`)

// literal returns a value in the syntax of nats.conf, which is a superset of JSON.
func literal(value string) string {
	if barePattern.MatchString(value) || wordList.MatchString(value) {
		return value
	}
	return serverconfig.Literal(value)
}

// configInt returns a setting as the server reads it, or 0 if it is not a positive integer.
func configInt(setup driver.Setup, key string) int {
	parsed, _ := conf.Parse("value: " + literal(serverConfig.Value(setup, key)) + "\n") // the server reports an invalid value
	n, _ := parsed["value"].(int64)
	return max(int(n), 0)
}
