package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	goplugin "github.com/hashicorp/go-plugin"
	"github.com/rogpeppe/go-internal/testscript"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
)

// olderVariable makes the test binary serve as the plugin "older", or as an older etcd plugin.
const olderVariable = "BENCHCTL_TEST_OLDER_PLUGIN"

func init() {
	if os.Getenv(olderVariable) == "" {
		return
	}
	plugin.ExitWithParent()
	goplugin.Serve(&goplugin.ServeConfig{
		HandshakeConfig: goplugin.HandshakeConfig{ProtocolVersion: protocol.Version, MagicCookieKey: protocol.CookieKey, MagicCookieValue: protocol.CookieValue},
		Plugins:         goplugin.PluginSet{protocol.PluginName: olderPlugin{}},
		GRPCServer:      goplugin.DefaultGRPCServer,
	})
	os.Exit(0)
}

// TestOlderWorkloadVersion runs benchctl with a plugin that describes itself as a binary of
// release 0.2.0 does.
func TestOlderWorkloadVersion(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/older",
		RequireExplicitExec: true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": exits},
		Setup: func(e *testscript.Env) error {
			dir := filepath.Join(e.WorkDir, "plugins")
			e.Setenv("BENCHCTL_PLUGIN_PATH", dir)
			install := func(store string) error {
				script := fmt.Sprintf("#!/bin/sh\n%s=%s exec '%s'\n", olderVariable, store, binary)
				return os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+store), []byte(script), 0o700)
			}
			return errors.Join(os.Mkdir(dir, 0o700), install("older"), install("etcd"))
		},
	})
}

type olderPlugin struct{ legacyPlugin }

func (olderPlugin) GRPCServer(_ *goplugin.GRPCBroker, s *grpc.Server) error {
	if os.Getenv(olderVariable) == "etcd" {
		server := plugin.NewServer(etcd.Driver())
		driverpb.RegisterDriverServer(s, olderEtcd{server})
		driverpb.RegisterPairingServer(s, server.(driverpb.PairingServer))
		driverpb.RegisterMetricsServer(s, server.(driverpb.MetricsServer))
		return nil
	}
	d := newFaulty("older", func(*faultySession) {})
	driverpb.RegisterDriverServer(s, olderServer{plugin.NewServer(d), d})
	return nil
}

type olderServer struct {
	driverpb.DriverServer
	driver driver.Driver
}

// Describe sends only the fields that 0.2.0 had.
func (s olderServer) Describe(context.Context, *driverpb.DescribeRequest) (*driverpb.DescribeReply, error) {
	d := protocol.Describe(s.driver)
	document, err := json.Marshal(protocol.Description{
		Name: d.Name, Version: d.Version, StoreVersion: d.StoreVersion, Summary: d.Summary, SDKVersion: d.SDKVersion,
		ProtocolVersion: d.ProtocolVersion, Ops: d.Ops, Capabilities: d.Capabilities, Options: d.Options,
	})
	return &driverpb.DescribeReply{DescriptionJson: document}, err
}

// olderEtcd is the etcd plugin without live clients and failovers, as in release 0.3.0.
type olderEtcd struct{ driverpb.DriverServer }

func (olderEtcd) Describe(context.Context, *driverpb.DescribeRequest) (*driverpb.DescribeReply, error) {
	d := protocol.Describe(etcd.Driver())
	d.LoadFeatures = slices.DeleteFunc(slices.Clone(d.LoadFeatures), func(f load.Feature) bool { return f == load.FeatureLiveClients || f == load.FeatureFailover })
	document, err := json.Marshal(d)
	return &driverpb.DescribeReply{DescriptionJson: document}, err
}
