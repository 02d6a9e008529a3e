package postgres

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pgserver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

const (
	optionBinary = "binary"
	configFile   = "postgresql.conf"
	maxNodes     = 9
)

// serverOptions returns the options of deployed servers.
func serverOptions() []driver.Option {
	return []driver.Option{
		{
			Name: optionBinary, Type: driver.Program,
			Help: "PostgreSQL server to deploy; empty: postgres on PATH, or the newest in " + pgserver.Installations,
		},
		{Name: serverConfig.Option, Type: driver.String, Help: "setting of postgresql.conf, such as config.synchronous_commit=off"},
	}
}

func findServer(setup driver.Setup) (string, error) { return pgserver.Find(setup, name, optionBinary) }

// FindServers implements driver.ServerFinder.
func (postgres) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	path, err := findServer(setup)
	return []driver.InstalledServer{serverbinary.Describe(ctx, "PostgreSQL", "--version", path, err)}
}

func (postgres) Commands() []driver.Command { return pgserver.Commands() }

func (postgres) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

// Provision makes the first node the primary, and the others its standbys.
func (postgres) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	binary, err := findServer(setup)
	if err != nil {
		return nil, err
	}
	nodes := make([]driver.Node, len(places))
	for i, place := range places {
		server := pgserver.Server{
			Binary:     binary,
			Role:       deployedRole,
			Password:   setup.Secret,
			Address:    place.Address(0),
			LogDir:     place.LogDir,
			ConfigFile: configFile,
		}
		settings := plannedSettings(setup)
		var after []string
		if i > 0 {
			server.Primary = places[0].Address(0)
			server.Slot = standbyName(i)
			settings["primary_slot_name"] = server.Slot
			settings["primary_conninfo"] = fmt.Sprintf("postgres://%s@%s?application_name=%s", deployedRole, server.Primary, standbyName(i))
			after = []string{driver.NodeName(0)}
		}
		process, err := server.Process()
		if err != nil {
			return nil, err
		}
		nodes[i] = driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: server.Address,
			Command:  process.Command,
			Env:      process.Env,
			Files:    map[string]string{configFile: formatSettings(settings)},
			Ready:    process.Ready,
			User:     pgserver.User,
			After:    after,
			Finally:  process.Finally,
			Data:     pgserver.Data,
		}
	}
	return nodes, nil
}

// standbyName is a node's name in the form that a replication slot can have.
func standbyName(index int) string { return strings.ReplaceAll(driver.NodeName(index), "-", "_") }

// Initiate waits until all standbys stream. A standby accepts connections before it does.
func (postgres) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	return visitPrimary(ctx, setup, func(conn *pgx.Conn) error {
		return driver.PollRecovery(ctx, func(ctx context.Context) error {
			return expectTrue(ctx, conn, "not all standbys stream from the primary",
				"SELECT count(*) = $1 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum'", len(places)-1)
		})
	})
}
