package kine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// largestValue is kine's limit of 2 MiB per request, minus space for the other fields.
const largestValue = 2<<20 - 2<<10

// asynchronousCommitWindow is three times PostgreSQL's default wal_writer_delay, the
// documented bound for synchronous_commit=off.
const asynchronousCommitWindow = 600 * time.Millisecond

var features = driver.Features{
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Linearizable,
	DefaultReads:   driver.Linearizable,
}

// serverFlags lists the flags that the user cannot set through kine's variables.
var serverFlags = serverconfig.Family{Store: name, Refused: []serverconfig.Refusal{
	serverconfig.Refuse(serverconfig.Addresses, `(listen|metrics-bind|peer-.*)-address`),
	serverconfig.Refuse("benchctl creates the database; set kine.backend instead", `endpoint`),
	serverconfig.Refuse("benchctl deploys kine without TLS", `.*(ca|cert|key)-file`),
}}

// harmlessVariable accepts an address for metrics, and kine's default address for clients. benchctl's flags override both.
func harmlessVariable(flag, value string) bool {
	return flag == "metrics-bind-address" || flag == "listen-address" && value == "0.0.0.0:2379"
}

func (kine) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{
		Durability: driver.NotKnown, HeldBy: driver.NotKnown, Reads: driver.Linearizable, Connections: 1, LargestValue: largestValue,
		Notes:         []string{"set, put and delete take two requests: a read and a conditional write"},
		ClientLibrary: clientlibrary.Name("clientv3", "go.etcd.io/etcd/client/v3"),
		Features:      features,
	}
	_, err := setup.TLS()
	err = cmp.Or(err, checkSchemes(setup), setup.CheckEndpoints(2379), serverFlags.CheckVariables(setup, harmlessVariable), sharedconn.Declare(&g, setup, name))
	if err != nil || setup.External {
		return g, err
	}
	if setup.Nodes != 1 {
		return g, fmt.Errorf("kine runs on 1 node, not %d: it leaves replication to its database", setup.Nodes)
	}
	g.Durability = driver.DurableFsync
	g.HeldBy = driver.Majority
	serverFlags.Declare(&g, append(serverFlags.Variables(setup), []serverconfig.Setting{{Key: "listen-address"}, {Key: "metrics-bind-address"}}...))
	switch postgres, sync := setup.Option(optionBackend) == backendPostgres, setup.Bool(optionSync); {
	case postgres:
		if !sync {
			g.Durability = driver.DurableInterval
			g.Window = asynchronousCommitWindow
		}
		if strings.Contains(strings.ToLower(setup.Env["PGOPTIONS"]), "synchronous") {
			return g, errors.New("the variable PGOPTIONS cannot set synchronous_commit: set kine.sync instead")
		}
		if _, err := findPostgres(setup); err != nil && serverbinary.NeededHere(setup) {
			return g, err
		}
	case sync:
		g.Notes = append(g.Notes, "SQLite fsyncs every commit, which kine does not do by default (kine.sync=false)")
	default:
		g.Durability = driver.DurableMemory // SQLite syncs its log only at checkpoints
	}
	if serverbinary.NeededHere(setup) {
		_, err = server(setup)
	}
	return g, err
}

func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if scheme, _, ok := strings.Cut(endpoint, "://"); ok && !slices.Contains([]string{"http", "https", "unix", "unixs"}, scheme) {
			return fmt.Errorf("endpoint %s has the scheme %s: write kine's listen address as host:port, "+
				"optionally after http:// or https://, or as unix://PATH",
				endpoint, scheme)
		}
	}
	return nil
}
