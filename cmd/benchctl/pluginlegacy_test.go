package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	goplugin "github.com/hashicorp/go-plugin"
	"github.com/rogpeppe/go-internal/testscript"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// legacyVariable makes the test binary serve as the plugin "legacy".
const legacyVariable = "BENCHCTL_TEST_LEGACY_PLUGIN"

func init() {
	if os.Getenv(legacyVariable) == "" {
		return
	}
	plugin.ExitWithParent()
	goplugin.Serve(&goplugin.ServeConfig{
		HandshakeConfig: goplugin.HandshakeConfig{ProtocolVersion: protocol.Version, MagicCookieKey: protocol.CookieKey, MagicCookieValue: protocol.CookieValue},
		Plugins:         goplugin.PluginSet{protocol.PluginName: legacyPlugin{}},
		GRPCServer:      goplugin.DefaultGRPCServer,
	})
	os.Exit(0)
}

// TestLegacyPlugin runs benchctl with a plugin that speaks the protocol of release 0.1.0.
func TestLegacyPlugin(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/legacy",
		RequireExplicitExec: true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": exits},
		Setup: func(e *testscript.Env) error {
			dir := filepath.Join(e.WorkDir, "plugins")
			e.Setenv("BENCHCTL_PLUGIN_PATH", dir)
			script := fmt.Sprintf("#!/bin/sh\n%s=1 exec '%s'\n", legacyVariable, binary)
			return errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+"legacy"), []byte(script), 0o700))
		},
	})
}

type legacyPlugin struct {
	goplugin.NetRPCUnsupportedPlugin
}

func (legacyPlugin) GRPCServer(_ *goplugin.GRPCBroker, s *grpc.Server) error {
	// Every second set of a session fails.
	d := newFaulty("legacy", func(s *faultySession) {
		set, calls := s.set, 0
		s.set = func(ctx context.Context, key, value []byte) error {
			if calls++; calls%2 == 0 {
				return driver.ErrConflict
			}
			return set(ctx, key, value)
		}
	})
	driverpb.RegisterDriverServer(s, legacyServer{plugin.NewServer(d), d})
	return nil
}

func (legacyPlugin) GRPCClient(context.Context, *goplugin.GRPCBroker, *grpc.ClientConn) (any, error) {
	return nil, errors.ErrUnsupported
}

// legacyServer is the current server without the additions to the protocol since 0.1.0.
type legacyServer struct {
	driverpb.DriverServer
	driver driver.Driver
}

func (legacyServer) Clock(context.Context, *driverpb.ClockRequest) (*driverpb.ClockReply, error) {
	return nil, status.Error(codes.Unimplemented, "unknown method Clock")
}

func (legacyServer) Proceed(context.Context, *driverpb.ProceedRequest) (*driverpb.ProceedReply, error) {
	return nil, status.Error(codes.Unimplemented, "unknown method Proceed")
}

// Describe reports watch_coalesces in the description instead of in the guarantees.
func (s legacyServer) Describe(context.Context, *driverpb.DescribeRequest) (*driverpb.DescribeReply, error) {
	description := protocol.Describe(s.driver)
	description.WatchCoalesces, description.AutoWarmUp, description.LoadFeatures = true, false, nil
	document, err := json.Marshal(description)
	return &driverpb.DescribeReply{DescriptionJson: document}, err
}

// Provision ignores the Host field of each place.
func (s legacyServer) Provision(ctx context.Context, request *driverpb.ProvisionRequest) (*driverpb.ProvisionReply, error) {
	var places []driver.Place
	err := json.Unmarshal(request.PlacesJson, &places)
	if err != nil {
		return nil, err
	}
	for i := range places {
		places[i].Host = ""
	}
	if request.PlacesJson, err = json.Marshal(places); err != nil {
		return nil, err
	}
	return s.DriverServer.Provision(ctx, request)
}

func (s legacyServer) Run(request *driverpb.RunRequest, stream driverpb.Driver_RunServer) error {
	return s.DriverServer.Run(request, legacyRun{stream})
}

// legacyRun drops Failure and Offered events.
type legacyRun struct{ driverpb.Driver_RunServer }

func (r legacyRun) Send(event *driverpb.RunEvent) error {
	if event.GetFailure() != nil || event.GetOffered() != nil {
		return nil
	}
	return r.Driver_RunServer.Send(event)
}

func (s legacyServer) Converse(stream driverpb.Driver_ConverseServer) error {
	return s.DriverServer.Converse(legacyConversation{stream})
}

// legacyConversation rejects the verb CLEAN.
type legacyConversation struct{ driverpb.Driver_ConverseServer }

func (c legacyConversation) Recv() (*driverpb.Instruction, error) {
	for {
		i, err := c.Driver_ConverseServer.Recv()
		if err != nil || i.Verb != driverpb.Instruction_VERB_CLEAN {
			return i, err
		}
		if err := c.Send(&driverpb.Outcome{Id: i.Id, Status: int32(sample.Other), Error: "verb 300 is unknown", Last: true}); err != nil {
			return nil, err
		}
	}
}
