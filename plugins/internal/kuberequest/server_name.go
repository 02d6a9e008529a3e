package kuberequest

import (
	"crypto/tls"

	"google.golang.org/grpc"
)

// ServerName returns the option that makes gRPC verify the server name of a TLS configuration,
// which may be nil. Without it, clientv3 uses the endpoint's host.
func ServerName(config *tls.Config) grpc.DialOption {
	if config == nil || config.ServerName == "" {
		return grpc.EmptyDialOption{}
	}
	return grpc.WithAuthority(config.ServerName)
}
