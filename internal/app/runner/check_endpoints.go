package runner

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

const dialTimeout = 2 * time.Second

// checkEndpoints connects to each endpoint of a store. It warns if some are unreachable,
// and fails if all are.
func (j *Job) checkEndpoints(ctx context.Context, store string, endpoints []string) error {
	from, err := j.loadHost(ctx)
	if err != nil {
		return err
	}
	where := ""
	if from != nil {
		where = " from " + j.loadHostName()
	}
	failures := dialEndpoints(ctx, from, endpoints)
	if !slices.Contains(failures, nil) { // every endpoint has failed
		return fmt.Errorf("%s does not answer at %s%s: %w", store, strings.Join(endpoints, ", "), where, failures[0])
	}
	for i, err := range failures {
		if err != nil {
			j.runner.warn(fmt.Sprintf("%s does not answer at %s%s: %v", store, endpoints[i], where, err))
		}
	}
	return nil
}

// dialEndpoints returns the result of dialEndpoint for each endpoint. A nil host is this machine.
func dialEndpoints(ctx context.Context, from host.Host, endpoints []string) []error {
	failures := make([]error, len(endpoints))
	var dialling sync.WaitGroup
	for i, endpoint := range endpoints {
		dialling.Go(func() { failures[i] = dialEndpoint(ctx, cmp.Or(from, host.This), endpoint) })
	}
	dialling.Wait()
	return failures
}

// dialEndpoint returns an error if an endpoint does not accept a TCP connection.
func dialEndpoint(ctx context.Context, from host.Host, endpoint string) error {
	if strings.HasPrefix(endpoint, "unix:") || strings.HasPrefix(endpoint, "unixs:") {
		return nil // the driver checks the socket
	}
	address := endpoint
	if !strings.Contains(endpoint, "://") { // parse it too, because the last host of a URL with several hosts keeps the path
		endpoint = "//" + endpoint
	}
	if u, err := url.Parse(endpoint); err == nil && u.Host != "" {
		address = u.Host
	}
	if _, _, err := net.SplitHostPort(address); err != nil {
		return nil // only the driver knows the default port
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	connection, err := from.Dial(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return connection.Close()
}
