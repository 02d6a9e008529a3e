package etcd

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
)

// Leader returns the index of the endpoint that reports that it is the leader.
func (etcd) Leader(ctx context.Context, setup driver.Setup) (int, error) {
	for i, endpoint := range setup.Endpoints {
		if leads(ctx, setup, endpoint) {
			return i, nil
		}
	}
	return 0, errors.New("no endpoint reports that it is the leader")
}

// leads reports whether the server at endpoint is the leader. It returns false if the
// server is down.
func leads(ctx context.Context, setup driver.Setup, endpoint string) bool {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	client, err := adminClient(ctx, setup, endpoint)
	if err != nil {
		return false
	}
	defer client.Close()
	status, err := pb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &pb.StatusRequest{}) // client.Status would wait for a dead server
	return err == nil && status.Leader == status.Header.MemberId
}
