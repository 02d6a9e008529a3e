package etcd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/pprof/profile"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestDebugEndpoints(t *testing.T) {
	cpu := []driver.ProfileKind{driver.ProfileCPU}
	binary := map[string]string{"binary": "/bin/sh"}
	for _, c := range []struct {
		setup         driver.Setup
		host          string
		pprof, refuse string
	}{
		{setup: driver.Setup{}},
		{setup: driver.Setup{Options: binary}},
		{setup: driver.Setup{Profile: cpu, NodeHosts: []string{"network"}}, host: "127.0.0.2", pprof: "http://127.0.0.1:3/debug/pprof"},
		{setup: driver.Setup{Profile: cpu, Options: binary}, pprof: "http://127.0.0.1:1/debug/pprof"},
		{setup: driver.Setup{Profile: cpu, Options: binary, NodeHosts: []string{"network"}}, refuse: "not loopback"},
		{setup: driver.Setup{Profile: []driver.ProfileKind{driver.ProfileBlock}, Options: binary}, refuse: "no block profile"},
	} {
		if c.refuse != "" {
			if err := (etcd{}).CheckProfile(c.setup); err == nil || !strings.Contains(err.Error(), c.refuse) {
				t.Errorf("%+v: got %v, want %q", c.setup, err, c.refuse)
			}
			continue
		}
		var err error
		if c.setup.Options, err = driver.FillOptions(name, etcd{}.Info().Options, c.setup.Options); err != nil {
			t.Fatal(err)
		}
		nodes, err := etcd{}.Provision(t.Context(), c.setup, []driver.Place{{Host: c.host, Ports: []int{1, 2, 3}}})
		if err != nil {
			t.Fatal(err)
		}
		enabled := strings.Contains(strings.ToLower(fmt.Sprint(nodes[0].Command, nodes[0].Env)), "pprof")
		if nodes[0].Profile.Pprof != c.pprof || enabled != (c.pprof != "") {
			t.Errorf("%+v: got %+v, want the endpoint %q", c.setup, nodes[0], c.pprof)
		}
	}
}

func TestProfileEndsWithItsPhase(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	setup := driver.Setup{Profile: []driver.ProfileKind{driver.ProfileCPU}, Options: map[string]string{"heartbeat": "10ms", "election": "50ms"}}
	d, err := conformance.Deploy(t.Context(), t.TempDir(), Driver(), setup, nil, func(conformance.NodeEvent) {}, false)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Cluster.Close(false)
	end := make(chan struct{})
	close(end)
	c, err := d.Profile(t.Context(), "node-1", driver.ProfileCPU, end)
	if err != nil || len(c.Parts) != 1 {
		t.Fatalf("got %d parts, %v", len(c.Parts), err)
	}
	const requested = 20 * time.Second
	if p, err := profile.ParseData(c.Parts[0]); err != nil || time.Duration(p.DurationNanos) >= requested {
		t.Errorf("the profile was not cut short: %v, %v", p, err)
	}
	if err := d.KillNode(t.Context(), "node-1"); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []driver.ProfileKind{driver.ProfileCPU, driver.ProfileHeap} {
		if c, err := d.Profile(t.Context(), "node-1", kind, end); len(c.Parts) > 0 || err == nil || err.Error() != "the node was down" {
			t.Errorf("a killed node gives %d parts of a %s profile, %v", len(c.Parts), kind, err)
		}
	}
}
