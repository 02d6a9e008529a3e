package consul

import "github.com/benchctl/benchctl/core/driver"

const (
	name          = "consul"
	driverVersion = "0.2.0"

	optionMultiplier = "raft-multiplier"
)

// Driver returns the Consul driver.
func Driver() driver.Driver { return consul{} }

type consul struct{}

func (consul) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "Consul's key-value store, on agents in server mode",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "Consul binary to deploy, as a path or a name on PATH; empty: consul"},
			{
				Name:    optionMultiplier,
				Type:    driver.Int,
				Default: "1",
				Help:    "Consul's raft_multiplier, 1 to 10: the election timeout in seconds; Consul recommends 1 for production and defaults to 5",
			},
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "20s",
				Help:    "ephemeral keys expire this long after their client's last renewal; the Consul session TTL is half of this",
			},
			{
				Name:    driver.OptionLockDelay,
				Type:    driver.Duration,
				Default: "15s",
				Help:    "Consul withholds a lock for this long after its holder's session has expired; 0s to 1m",
			},
			{Name: serverConfig.Option, Type: driver.String, Help: "any other setting of the deployed agents, such as config.limits.rpc_rate=1000"},
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "PUT /v1/kv"},
	}
}
