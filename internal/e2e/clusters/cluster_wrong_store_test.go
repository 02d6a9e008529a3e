package clusters_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

func TestTheStoreAtAnEndpointIsRecognized(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		driver  driver.Driver
		options map[string]string
		slow    bool
	}{
		"etcd":      {driver: etcd.Driver()},
		"nats":      {driver: nats.Driver()},
		"raftembed": {driver: raftembed.Driver(), options: map[string]string{"placement": "processes"}, slow: true},
		"zookeeper": {driver: zookeeper.Driver()},
		"redis":     {driver: redis.Driver()},
		"consul":    {driver: consul.Driver()},
	} {
		t.Run(name, func(t *testing.T) {
			if c.slow {
				testenv.Slow(t)
			}
			drivertest.Needs(t, c.driver)
			endpoint := drivertest.Deploy(t, c.driver, driver.Setup{Options: c.options}).Endpoints()[0]
			if got := client.ProbedStore(t.Context(), endpoint); got != c.driver.Info().Name {
				t.Errorf("the server at %s is taken for %q", endpoint, got)
			}
		})
	}
}

func TestAnErrorNamesTheStoreAtTheEndpoint(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	endpoint := strings.TrimPrefix(drivertest.Deploy(t, nats.Driver(), driver.Setup{}).Endpoints()[0], "nats://")
	for _, command := range []string{"run --store zookeeper", "run --store zookeeper --dry-run", "plugin check zookeeper"} {
		s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append(strings.Fields(command), "--endpoints", endpoint)...)
		if code := s.Wait(); code != cmdenv.ExitUsage {
			t.Errorf("%s: exit code %d", command, code)
		}
		clitest.ExpectMentions(t, s.Stderr.String(), endpoint+" is nats, not zookeeper", "--store nats")
	}
}
