package kuberequest

import (
	"context"
	"crypto/tls"
	"math"
	"net"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// URL adds the scheme to an endpoint that has none. The configuration is nil without TLS.
func URL(endpoint string, config *tls.Config) string {
	switch {
	case strings.Contains(endpoint, "://"):
		return endpoint
	case config != nil:
		return "https://" + endpoint
	}
	return "http://" + endpoint
}

// connectParams replaces gRPC's exponential backoff with the fixed pause that all drivers
// use.
var connectParams = grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: driver.ReconnectPause, Multiplier: 1, MaxDelay: driver.ReconnectPause},
	MinConnectTimeout: 2 * time.Second,
}

// window is the HTTP/2 flow-control window. Setting it disables gRPC's bandwidth
// estimation, which would send a ping for every response.
const window = 1 << 20

// pickFirst is a gRPC service config that keeps a client on one connection. clientv3's
// default balancer spreads requests over all endpoints, so consecutive serializable reads
// could go back in time.
const pickFirst = `{"loadBalancingPolicy": "pick_first"}`

// DialOptions returns the transport settings. The drivers of etcd and kine share them, so that they do not
// bias a comparison.
func DialOptions(config *tls.Config) []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithConnectParams(connectParams),
		grpc.WithNoProxy(), // a proxy would distort the measurement
		grpc.WithDisableServiceConfig(), grpc.WithDefaultServiceConfig(pickFirst),
		// clientv3 raises gRPC's limit of 4 MiB only for its own calls.
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)),
		grpc.WithInitialWindowSize(window), grpc.WithInitialConnWindowSize(window),
		ServerName(config),
	}
}

// ServerName returns the option that makes gRPC verify the server name of a TLS configuration,
// which may be nil. Without it, clientv3 uses the endpoint's host.
func ServerName(config *tls.Config) grpc.DialOption {
	if config == nil || config.ServerName == "" {
		return grpc.EmptyDialOption{}
	}
	return grpc.WithAuthority(config.ServerName)
}

// DialSocket opens a wrapped TCP or Unix socket for gRPC.
func DialSocket(ctx context.Context, address string) (net.Conn, error) {
	network := "tcp"
	if socket, ok := strings.CutPrefix(address, "unix:"); ok {
		network, address = "unix", strings.TrimPrefix(socket, "//")
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return rawsocket.Wrap(conn), nil
}

// Monitor reports an incident whenever a connection is lost or restored, until ctx ends. The function
// `current` returns the endpoint that the connection uses.
func Monitor(ctx context.Context, conn *grpc.ClientConn, incidents *driver.Incidents, current func() string) {
	reached := false
	lost := false
	endpoint := "" // saved because `current` may already return the next endpoint when the loss is noticed
	for state := conn.GetState(); ; state = conn.GetState() {
		switch {
		case state == connectivity.Ready && lost:
			incidents.Tell(driver.SessionResumed, current(), "")
			lost = false
		case state != connectivity.Ready && reached && !lost:
			incidents.Tell(driver.SessionLost, endpoint, "")
			lost = true
			conn.Connect() // reconnect without waiting for the next request
		}
		if state == connectivity.Ready {
			reached = true
			endpoint = current()
		}
		if !conn.WaitForStateChange(ctx, state) {
			return
		}
	}
}
