// Package client is benchctl's side of the plugin protocol. Over any gRPC connection it
// queries a plugin, receives the events of a run, and opens a store for single operations.
//
// It also finds the keys that dead runs have left, and recognizes the store behind an endpoint.
//
// It does not trust the plugin. A protocol violation or a hang becomes a one-sentence
// error, and invalid data never reaches the rest of benchctl.
package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/mod/semver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Client calls a plugin over a gRPC connection. Its errors distinguish a plugin that
// rejects a request (Refused) from one that fails (ErrPlugin).
type Client struct {
	store      string // name of the plugin's store
	rpc        driverpb.DriverClient
	pairing    driverpb.PairingClient
	metrics    driverpb.MetricsClient
	inspection driverpb.InspectionClient
	ended      func(when string) error
	grace      time.Duration

	described atomic.Pointer[protocol.Description] // nil before Describe
	turns     protocol.Stopwatch                   // advances while a paired run has a turn
}

// New returns a client for a store's plugin. The function `ended` returns an error that
// explains why the plugin's process has exited, or nil if the process is still running.
// Its argument is a phrase such as "during the run". Pass nil for `ended` if the process
// is not known.
func New(store string, conn grpc.ClientConnInterface, ended func(when string) error) *Client {
	return &Client{
		store: store, ended: ended, grace: Grace,
		rpc:        driverpb.NewDriverClient(conn),
		pairing:    driverpb.NewPairingClient(conn),
		metrics:    driverpb.NewMetricsClient(conn),
		inspection: driverpb.NewInspectionClient(conn),
	}
}

// DialOptions returns the gRPC options for a connection to a plugin.
func DialOptions() []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithNoProxy(),
		grpc.WithInitialWindowSize(protocol.Window),
		grpc.WithInitialConnWindowSize(protocol.Window),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(protocol.MaxMessage), grpc.MaxCallSendMsgSize(protocol.MaxMessage)),
	}
}

// ask makes a unary call. The timeout is ctx's deadline if it has one, and otherwise the
// client's grace period.
func ask[Request, Reply any](
	ctx context.Context, c *Client, what string, call func(context.Context, Request, ...grpc.CallOption) (Reply, error), request Request,
) (Reply, error) {
	within := c.grace
	if until, planned := ctx.Deadline(); planned {
		within = time.Until(until).Round(time.Second)
	} else {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, within)
		defer cancel()
	}
	reply, err := call(ctx, request)
	switch {
	case status.Code(err) == codes.DeadlineExceeded, err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return reply, Failf(err, "plugin %s hangs: no reply within %v when it was asked to %s", c.store, within, what)
	case err != nil && ctx.Err() != nil:
		return reply, fmt.Errorf("plugin %s: %s: %w", c.store, what, ctx.Err())
	}
	return reply, c.problem(what, err)
}

// Describe returns the plugin's description and capabilities. Call it first, because it
// rejects a plugin that is too old, and the other methods use the description.
func (c *Client) Describe(ctx context.Context) (protocol.Description, error) {
	var description protocol.Description
	reply, err := ask(ctx, c, "describe itself", c.rpc.Describe, &driverpb.DescribeRequest{})
	if err != nil {
		return description, err
	}
	if err := c.read("description", reply.DescriptionJson, &description); err != nil {
		return description, err
	}
	if description.Name != c.store {
		return description, Failf(nil, "plugin %s reports the store name %.40q: its binary must be named %s%.40s",
			c.store, description.Name, protocol.BinaryPrefix, description.Name)
	}
	if err := c.checkSDK(description); err != nil {
		return description, err
	}
	secret.Declare(description.Name, description.Secrets)
	c.described.Store(&description)
	return description, nil
}

// checkSDK rejects a plugin that is older than [protocol.OldestSDK], or does not state its SDK. Such a
// plugin may ignore parts of a request, including the limits that protect an existing cluster.
func (c *Client) checkSDK(d protocol.Description) error {
	if semver.Compare("v"+d.SDKVersion, "v"+protocol.OldestSDK) >= 0 { // an invalid version is the lowest
		return nil
	}
	return Failf(nil, "%s has the SDK version %.40q, and benchctl needs %s or later: rebuild it with the current SDK",
		d.EngineName(), d.SDKVersion, protocol.OldestSDK)
}

// Prepare asks whether a setup is possible, what it guarantees, and how many
// TCP ports each of its nodes needs.
func (c *Client) Prepare(ctx context.Context, setup driver.Setup) (driver.Guarantees, int, error) {
	secret.Input.Values(setup.Options) // the plugin may repeat a value that only its description has made secret
	secret.Input.Values(setup.Env)
	var guarantees driver.Guarantees
	document, err := json.Marshal(c.forDriver(setup))
	if err != nil {
		return guarantees, 0, err
	}
	reply, err := ask(ctx, c, "prepare the setup", c.rpc.Prepare, &driverpb.PrepareRequest{SetupJson: document})
	if err != nil { // an error that names no endpoint is about the options
		named := moreslices.Filter(setup.Endpoints, func(endpoint string) bool { return strings.Contains(err.Error(), endpoint) })
		return guarantees, 0, c.nameOtherStore(ctx, setup, named, err)
	}
	if reply.PortsPerNode < 0 || reply.PortsPerNode > protocol.MaxPorts {
		return guarantees, 0, Failf(nil, "plugin %s asks for %d ports per node: want 0 to %d", c.store, reply.PortsPerNode, protocol.MaxPorts)
	}
	if err := c.read("guarantees", reply.GuaranteesJson, &guarantees); err != nil {
		return guarantees, 0, err
	}
	if err := c.checkServerEnv(setup, guarantees); err != nil {
		return guarantees, 0, c.problem("prepare the setup", status.Error(codes.InvalidArgument, err.Error()))
	}
	guarantees.WatchCoalesces = guarantees.WatchCoalesces || c.description().WatchCoalesces
	return guarantees.Of(setup), int(reply.PortsPerNode), nil
}

// Provision asks how to start each node of a setup.
func (c *Client) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	setupJSON, err := json.Marshal(c.forDriver(setup))
	if err != nil {
		return nil, err
	}
	placesJSON, err := json.Marshal(places)
	if err != nil {
		return nil, err
	}
	reply, err := ask(ctx, c, "provision nodes", c.rpc.Provision, &driverpb.ProvisionRequest{SetupJson: setupJSON, PlacesJson: placesJSON})
	if err != nil {
		return nil, err
	}
	var nodes []driver.Node
	if err := c.read("nodes", reply.NodesJson, &nodes); err != nil {
		return nil, err
	}
	if len(nodes) != setup.Nodes {
		return nil, Failf(nil, "plugin %s provisioned %d nodes instead of %d", c.store, len(nodes), setup.Nodes)
	}
	names := map[string]bool{}
	for _, node := range nodes {
		if node.Name == "" || len(node.Name) > maxName || protocol.Line(node.Name) != node.Name || names[node.Name] {
			return nil, Failf(nil, "plugin %s provisions a node called %.40q: node names must be short and unique", c.store, node.Name)
		}
		names[node.Name] = true
	}
	return nodes, nil
}

// Initiate asks the plugin to initialize the cluster, once all nodes are ready. Most
// stores have nothing to do.
func (c *Client) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	setupJSON, err := json.Marshal(c.forDriver(setup))
	if err != nil {
		return err
	}
	placesJSON, err := json.Marshal(places)
	if err != nil {
		return err
	}
	_, err = ask(ctx, c, "initialize the cluster", c.rpc.Initiate, &driverpb.InitiateRequest{SetupJson: setupJSON, PlacesJson: placesJSON})
	if status.Code(errors.Unwrap(err)) == codes.Unimplemented {
		return nil
	}
	return err
}

// Operate runs a maintenance operation on the node at endpoint, or on the whole cluster if
// endpoint is empty. It may take until ctx's deadline.
func (c *Client) Operate(ctx context.Context, setup driver.Setup, what driver.Capability, endpoint string) error {
	setupJSON, err := json.Marshal(c.forDriver(setup))
	if err != nil {
		return err
	}
	_, err = ask(ctx, c, string(what), c.rpc.Operate, &driverpb.OperateRequest{SetupJson: setupJSON, What: string(what), Endpoint: endpoint})
	return err
}

// read decodes a JSON document from the plugin.
func (c *Client) read(name string, document []byte, into any) error {
	if len(document) > maxDocument {
		return Failf(nil, "plugin %s: its %s of %d bytes is too large: the limit is %d", c.store, name, len(document), maxDocument)
	}
	if err := json.Unmarshal(document, into); err != nil {
		return Failf(err, "plugin %s: its %s cannot be read: %v", c.store, name, err)
	}
	return nil
}

// StartNode starts a node that runs inside the plugin's process.
func (c *Client) StartNode(ctx context.Context, node string) error {
	return c.controlNode(ctx, "start", driverpb.ControlNodeRequest_ACTION_START, node)
}

// StopNode gracefully shuts down a node that runs inside the plugin's process.
func (c *Client) StopNode(ctx context.Context, node string) error {
	return c.controlNode(ctx, "stop", driverpb.ControlNodeRequest_ACTION_STOP, node)
}

// KillNode stops a node that runs inside the plugin's process, as SIGKILL would.
func (c *Client) KillNode(ctx context.Context, node string) error {
	return c.controlNode(ctx, "kill", driverpb.ControlNodeRequest_ACTION_KILL, node)
}

func (c *Client) controlNode(ctx context.Context, verb string, action driverpb.ControlNodeRequest_Action, node string) error {
	_, err := ask(ctx, c, verb+" node "+node, c.rpc.ControlNode, &driverpb.ControlNodeRequest{Action: action, Node: node})
	return err
}

// problem converts the error of a failed call into one sentence. It is not meant for
// cancelled calls. The protocol reserves some status codes for errors of the store, and
// those errors do not match ErrPlugin.
func (c *Client) problem(what string, err error) error {
	if err == nil {
		return nil
	}
	s, ok := status.FromError(err)
	if !ok {
		return fmt.Errorf("plugin %s: %s: %w", c.store, what, err)
	}
	when := "when it was asked to " + what
	if what == "run" {
		when = "during the run"
	}
	said := s.Message()
	if len(said) > maxSaid {
		said = strings.ToValidUTF8(said[:maxSaid], "") + "…"
	}
	switch s.Code() {
	case codes.InvalidArgument:
		return &Refused{Plugin: c.store, Reason: said}
	case codes.Aborted:
		return fmt.Errorf("plugin %s: %s", c.store, said)
	case codes.FailedPrecondition:
		return fmt.Errorf("plugin %s: %s: %s", c.store, what, said)
	case codes.ResourceExhausted:
		return Failf(err, "plugin %s sent a message of more than %d MiB %s: report this to the plugin's author", c.store, protocol.MaxMessage>>20, when)
	case codes.Unavailable, codes.Unknown, codes.Internal:
		if strings.Contains(said, "failed to unmarshal") { // a local decoding error, so the plugin is still running
			return Failf(err, "plugin %s sent a malformed message %s: report this to the plugin's author", c.store, when)
		}
		if c.ended == nil {
			break
		}
		if crash := c.ended(when); crash != nil {
			return crash
		}
		if s.Code() == codes.Unavailable {
			return Failf(err, "plugin %s was unreachable %s, though its process is still running: %s", c.store, when, said)
		}
	}
	return Failf(err, "plugin %s: %s: %s", c.store, what, said)
}

// Refused is the error for a setup or workload that a plugin does not support.
type Refused struct{ Plugin, Reason string }

func (r *Refused) Error() string {
	return fmt.Sprintf("plugin %s rejected the request: %s", r.Plugin, r.Reason)
}

// description returns the result of the last Describe, or the zero value.
func (c *Client) description() protocol.Description {
	if d := c.described.Load(); d != nil {
		return *d
	}
	return protocol.Description{}
}
