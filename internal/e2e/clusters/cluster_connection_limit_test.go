package clusters_test

import (
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// These stores do not report that other clients hold 24 of their 40 connections.
func TestARefusedConnectionEndsTheExperiment(t *testing.T) {
	t.Parallel()
	limited := func(d driver.Driver, option string) clitest.SharedStore {
		return clitest.SharedStore{Driver: d, Setup: driver.Setup{Options: map[string]string{option: "40"}}}
	}
	for setting, store := range map[string]clitest.SharedStore{
		"http_max_conns_per_client": limited(consul.Driver(), "config.limits.http_max_conns_per_client"),
		"max_connections":           limited(nats.Driver(), "config.max_connections"),
		"maxClientCnxns":            limited(zookeeper.Driver(), "config.maxClientCnxns"),
	} {
		t.Run(store.Info().Name, func(t *testing.T) {
			c := newHazardCluster(t, store)
			others, err := store.Open(t.Context(), c.Setup)
			testenv.Must(t, err)
			defer others.Close()
			for number := range 24 {
				session, err := others.Session(t.Context(), number)
				testenv.Must(t, err)
				defer session.Close()
			}
			reads := c.workload("mix: {list: 1}")
			expectComplete(c.run(c.Endpoints(), reads, "--threads", "3"), 2)

			stopped := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", reads, "--threads", "24", "--repeat", "3", "--store", store.Info().Name, "--endpoints", c.Endpoints()[0])
			stopped.Ends("the experiment", cmdenv.ExitFailed)
			stopped.Expect("select state, count(*) from runs", "failed,1")
			clitest.ExpectMentions(t, stopped.Stderr.String(), setting)
		})
	}
}
