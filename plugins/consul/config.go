package consul

import (
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// serverConfig is the family of options that become settings of the agents. None turns off the fsync.
var serverConfig = serverconfig.Family{Store: name, Option: "config.*", Nested: true, Refused: []serverconfig.Refusal{
	serverconfig.UpperCase,
	serverconfig.Refuse(serverconfig.Addresses, `ports|(tagged_)?addresses|(bind|client|advertise)_addr.*|serf_[lw]an.*|unix_sockets`),
	serverconfig.Refuse(serverconfig.Access, `tls|verify_.*|auto_(encrypt|config)|acl[._]default_policy|http_config\.(block_endpoints|allow_write_http_from)`),
	serverconfig.Refuse(serverconfig.Directories, `(data|ui)_dir|ui_config\.dir|(log|pid|ca|cert|key)_file|(ca|license)_path|audit`),
	serverconfig.Refuse(serverconfig.Membership,
		`server|bootstrap.*|node_(name|id)|disable_host_node_id|(retry|start)_join.*|primary_.*|acl_datacenter|segments?|partition`,
		`non_voting_server|read_replica|leave_on_terminate|skip_leave_on_interrupt|autopilot\.cleanup_dead_servers`),
	serverconfig.Refuse(serverconfig.Outside,
		`checks?|services?|watches|config_entries|recursors|cloud|reporting|enable_syslog|enable_(local_)?script_checks|disable_(update_check|remote_exec)`,
		`connect\.ca_.*|ui_config\.metrics_.*|telemetry\.(circonus|dogstatsd|statsd|statsite)_.*`),
	serverconfig.Refuse("benchctl sets it for profiles and server metrics",
		`enable_debug|telemetry\.(prometheus_retention_time|disable_hostname|metrics_prefix)`),
	serverconfig.Refuse("Consul ignores it in a configuration file",
		`consul|ae_interval|check_(reap_interval|deregister_interval_min)|sync_coordinate_.*|segment_.*|version.*|revision`),
	serverconfig.Refuse("set consul.raft-multiplier instead", `performance\.raft_multiplier`),
	serverconfig.Refuse("set consul.session-timeout instead", `session_ttl_min`),
}}

// addSettings gives a node the user's settings as a second file, which Consul merges into the first.
func addSettings(node *driver.Node, setup driver.Setup) {
	literals := serverConfig.Literals(setup, serverconfig.Literal)
	if len(literals) > 0 {
		node.Files["settings.json"] = "{\n" + serverconfig.Nest(literals) + "}\n"
		node.Command = append(node.Command, "-config-file=settings.json")
	}
}

// requestLimit returns one of the deployed agents' limits on the size of a request.
func requestLimit(setup driver.Setup, key string) int {
	if limit, err := strconv.ParseFloat(serverConfig.Value(setup, key), 64); err == nil && limit > 0 {
		return int(limit)
	}
	return largestRequest
}
