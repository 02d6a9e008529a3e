package clusterversion

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

var errDown = errors.New("connection refused")

func TestTheOrderOfTheEndpointsChangesNoVersion(t *testing.T) {
	for name, c := range map[string]struct {
		members []string
		want    string
		err     error
	}{
		"one version":      {members: []string{"etcd 3.6.1", "etcd 3.6.1", "etcd 3.6.1"}, want: "etcd 3.6.1"},
		"half upgraded":    {members: []string{"etcd 3.5.10", "etcd 3.5.9", "etcd 3.5.10"}, want: "etcd 3.5.9+3.5.10"},
		"two products":     {members: []string{"Valkey 8.1.0", "Redis 7.2.4", "Redis 7.0.15"}, want: "Redis 7.0.15+7.2.4+Valkey 8.1.0"},
		"a long name":      {members: []string{"ClickHouse Keeper 24.3.1.1", "ClickHouse Keeper 23.8.1.1"}, want: "ClickHouse Keeper 23.8.1.1+24.3.1.1"},
		"one does not say": {members: []string{"", "etcd 3.6.1"}, want: "etcd 3.6.1"},
		"none says":        {members: []string{"", "down"}},
		"two are lost":     {members: []string{"down", "silent", "etcd 3.6.1", "etcd 3.5.9"}, want: "etcd 3.5.9+3.6.1"},
		"all are down":     {members: []string{"down", "down"}, err: errDown},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(1, 2))
				for range 20 {
					order := random.Perm(len(c.members))
					got, err := Ask(t.Context(), len(order), func(ctx context.Context, i int) (string, error) {
						member := c.members[order[i]]
						switch member {
						case "down":
							return "", errDown
						case "silent":
							<-ctx.Done()
							return "", ctx.Err()
						}
						time.Sleep(time.Duration(i) * time.Millisecond)
						return member, nil
					})
					if got != c.want || !errors.Is(err, c.err) {
						t.Fatalf("in the order %v: %q, %v; want %q, %v", order, got, err, c.want, c.err)
					}
				}
			})
		})
	}
}
