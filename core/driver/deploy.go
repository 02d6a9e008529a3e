package driver

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// A Provisioner is a driver that knows how to deploy its store, on this machine or others.
type Provisioner interface {
	// Ports returns the number of TCP ports that each node needs.
	Ports(ctx context.Context, setup Setup) (int, error)
	// Provision describes how to start the nodes, one for each place and in the same
	// order. It starts nothing, and may be called more than once.
	Provision(ctx context.Context, setup Setup, places []Place) ([]Node, error)
}

// A NodeController is a Provisioner that runs some nodes inside the plugin's own process.
// For those nodes, [Node.Command] is empty.
type NodeController interface {
	Provisioner
	StartNode(ctx context.Context, node string) error // returns once the node runs, ready or not
	StopNode(ctx context.Context, node string) error  // flushes and shuts down gracefully
	KillNode(ctx context.Context, node string) error  // stops the node as SIGKILL would
}

// An Initiator is a Provisioner whose cluster needs an initialization step after all nodes
// are ready, such as joining them, initiating a replica set or creating a bucket.
type Initiator interface {
	Provisioner
	// Initiate initializes the cluster and returns when it is ready for Open. It is called
	// once per deployed cluster, with the endpoints in setup and the places that were
	// passed to Provision. ctx ends at the deadline for the nodes to become ready. An
	// error ends the run and is shown to the user.
	Initiate(ctx context.Context, setup Setup, places []Place) error
}

// A Commander is a driver whose plugin binary has extra subcommands, such as one that runs
// a node. Use os.Executable as the program in that node's Command. In a test,
// os.Executable is the test binary; drivertest.Commands makes it accept the subcommands.
type Commander interface {
	Commands() []Command
}

// Command is a subcommand of a plugin binary: benchctl-plugin-NAME COMMAND.
type Command struct {
	Name string
	// Run executes the command with the arguments that follow its name. It must return
	// when ctx ends, which happens on SIGINT or SIGTERM. Any error except flag.ErrHelp is
	// printed, and the process exits with status 1.
	Run func(ctx context.Context, args []string) error
}

// Place is the address, directory and ports allocated to a node.
type Place struct {
	// Host is the IP address on which the node must listen, and at which peers and clients
	// reach it. It is 127.0.0.1 for a local node.
	Host  string `json:"host,omitempty"`
	Dir   string `json:"dir"`   // absolute path on the node's machine; exists, and is empty on first start
	Ports []int  `json:"ports"` // free ports on Host, as many as Provisioner.Ports asked for
	// LogDir is like Dir, but for the write-ahead log. It is empty if the log belongs with the data.
	LogDir string `json:"log_dir,omitempty"`
}

// Address returns host:port for the port at the given index, such as 127.0.0.1:2379.
func (p Place) Address(port int) string {
	return net.JoinHostPort(cmp.Or(p.Host, "127.0.0.1"), strconv.Itoa(p.Ports[port]))
}

// Node describes how to start a node and how to check that it is ready. Most stores need
// only the fields up to [Node.Leads].
type Node struct {
	Name     string `json:"name"`     // unique among the nodes: see NodeName
	Endpoint string `json:"endpoint"` // where clients reach it
	// Command is the program and its arguments. It runs in the node's directory. It is
	// empty for a node inside the plugin's process.
	Command []string `json:"command,omitempty"`
	Env     []string `json:"env,omitempty"` // added to the environment, KEY=value
	// file contents by path relative to the node's directory; written before the first start, readable only by the user
	Files map[string]string `json:"files,omitempty"`
	Ready Probe             `json:"ready"`          // passes once the node is ready
	Leads Probe             `json:"leads,omitzero"` // passes while the node is the leader; a LeaderFinder may omit it

	// User names the account that runs Command, Helpers and Finally if benchctl, or its agent on the
	// node's host, is root. A machine without that account uses nobody. The account owns the node's
	// directory, which is also its HOME, and [Place.LogDir]. Set User for a server that refuses to run as root.
	User string `json:"user,omitempty"`
	// After names earlier nodes in the list that must be ready before this node starts.
	After []string `json:"after,omitempty"`
	// Helpers are additional processes that the node needs. They start before Command, and
	// are monitored, stopped and killed together with it. If one of them exits
	// unexpectedly, the node counts as exited.
	Helpers []Process `json:"helpers,omitempty"`
	// Finally is a cleanup command, such as `docker rm --force NAME`. It removes anything
	// that would survive when Command is killed, such as a container. It runs whenever
	// Command has exited, for any reason. It should not depend on files in the node's
	// directory, which may be gone if benchctl was killed.
	Finally []string `json:"finally,omitempty"`
	// Cgroup is the cgroup, relative to /sys/fs/cgroup, of processes that another service
	// starts on behalf of Command. Their resource usage is sampled together with that of
	// Command's own children. For `docker run --network host --cgroup-parent /NAME`, it is
	// NAME. With the systemd cgroup driver it is a slice, such as benchctl.slice/benchctl-1.slice.
	Cgroup string `json:"cgroup,omitempty"`

	// Data is the subdirectory of the node's directory that holds all of the node's state.
	// Joins holds the arguments that are appended to Command when the node starts after
	// losing that state: see [MemberReplacer]. [Node.Files] is written again before such a
	// start.
	Data  string   `json:"data,omitempty"`
	Joins []string `json:"joins,omitempty"`

	// Profile is set if the setup asks for profiles: see [Profiler].
	Profile ProfileSource `json:"profile,omitzero"`
}

// NodeName returns the conventional name of the node at an index: node-1 for index 0.
func NodeName(index int) string { return fmt.Sprintf("node-%d", index+1) }

// Process is an additional program that a node needs, such as the database that holds its
// data. Helpers start in the order listed, in the node's directory.
type Process struct {
	Name    string   `json:"name"` // unique within the node; the output goes to NAME.log
	Command []string `json:"command"`
	Env     []string `json:"env,omitempty"`
	Ready   Probe    `json:"ready,omitzero"` // passes once the next process may start
	// Finally is like [Node.Finally], but runs whenever this process has exited, even if the node's Command has not started.
	Finally []string `json:"finally,omitempty"`
}

// Probe is a health check. It passes if the node gives the expected response within five
// seconds. A readiness probe is sent fifty times a second until it passes, the process
// exits or the ready timeout (by default a minute) has elapsed.
type Probe struct {
	// Address gives the target and the protocol:
	//
	//	host:port, tls://host:port            text over TCP; without Expect, connecting is enough
	//	http://host:port/path, https://…      GET, or POST if Send is set; redirects are not followed
	//	grpc://host:port/service, grpcs://…   the gRPC health service, which must return SERVING;
	//	                                      without a service, the whole server is checked
	Address string `json:"address,omitempty"`
	Send    string `json:"send,omitempty"`   // UTF-8 text to send
	Status  int    `json:"status,omitempty"` // expected HTTP status; 0 accepts 200 to 299
	Expect  string `json:"expect,omitempty"` // text that the response must contain
	// Field is the path of a field in a JSON response, such as "status.peers.0.leader". If
	// it is set, Expect must equal that field's value, such as "true". An empty Expect
	// then matches any value.
	Field string `json:"field,omitempty"`
	TLS   Files  `json:"tls,omitzero"`
}

// Files names the PEM files of a TLS client. Paths are absolute or relative to the node's
// directory.
type Files struct {
	CA          string `json:"ca,omitempty"` // the CA of the server's certificate; empty uses the system's roots
	Certificate string `json:"certificate,omitempty"`
	Key         string `json:"key,omitempty"`
	// ServerName replaces the host as the name that the server's certificate must have.
	ServerName string `json:"server_name,omitempty"`
	SkipVerify bool   `json:"skip_verify,omitempty"` // accept any certificate
}

// The checks below give all drivers of replicated stores the same error messages.

// CheckQuorum returns an error unless the setup deploys 1, 3, 5 or 7 nodes. An external
// cluster may have any number.
func (s Setup) CheckQuorum(store string) error {
	if s.External || slices.Contains([]int{1, 3, 5, 7}, s.Nodes) {
		return nil
	}
	return fmt.Errorf("%s runs on 1, 3, 5 or 7 nodes, not %d: an even number of nodes adds no fault tolerance", store, s.Nodes)
}

// CheckReads returns an error if the setup's read consistency is not among the levels
// listed in `has`. A store with only linearizable reads also satisfies sequential reads,
// so its driver should list both levels.
func (s Setup) CheckReads(store string, has ...Consistency) error {
	if slices.Contains(has, s.Reads) {
		return nil
	}
	names := make([]string, len(has))
	for i, c := range has {
		names[i] = string(c)
	}
	return fmt.Errorf("%s supports %s reads, not %s", store, strings.Join(names, " and "), s.Reads)
}

// A DurabilityInspector is a Provisioner that can ask its running servers for their durability. benchctl does so
// before the load if the user gave a program, a setting or a variable, and records an answer that is weaker than declared.
type DurabilityInspector interface {
	// InspectDurability sets only Durability, Window and HeldBy. After an error, the declared guarantees stand.
	InspectDurability(ctx context.Context, setup Setup) (Guarantees, error)
}

// A ServerInspector can also ask its servers what became of the user's settings. benchctl does so before the load,
// and again during and after it if the state counts evictions. It omits what it cannot find out.
type ServerInspector interface {
	DurabilityInspector
	InspectServers(ctx context.Context, setup Setup) ServerState
}

// ServerState is the answer of a [ServerInspector].
type ServerState struct {
	// Ignored has the effective value of each option that a server did not apply as given, such as "config.hz": "500".
	// An entry fails the run, so omit a value that the server only spells differently.
	Ignored map[string]string `json:"ignored,omitempty"`
	// LocalSessions means that a new session exists only in the memory of one node.
	LocalSessions bool `json:"local_sessions,omitempty"`
	// Evictions counts the keys that the servers have deleted for lack of memory. It is nil if that is unknown.
	Evictions *int64 `json:"evictions,omitempty"`
}
