package consul

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
)

func openStore(t *testing.T, setup driver.Setup) *store {
	t.Helper()
	opened, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	return opened.(*store)
}

// startClientAgent starts an agent in client mode that joins the cluster of a server, and
// returns its endpoint once the agent is in the catalog. Until then it cannot create sessions.
func startClientAgent(t *testing.T, s *store) string {
	t.Helper()
	var self struct {
		Member struct {
			Addr string
			Port int
		}
	}
	binary, err := server(s.setup)
	if err := errors.Join(err, s.get(t.Context(), agentPath, &self)); err != nil {
		t.Fatal(err)
	}
	ports, err := host.This.TakePorts(t.Context(), 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { host.This.ReleasePorts(ports...) })
	agent := exec.CommandContext(t.Context(), binary, "agent", "-node=client", "-bind=127.0.0.1", "-dns-port=-1", "-disable-host-node-id",
		"-hcl=disable_update_check=true", "-data-dir="+filepath.Join(t.TempDir(), "data"),
		fmt.Sprint("-http-port=", ports[0]), fmt.Sprint("-serf-lan-port=", ports[1]), fmt.Sprintf("-retry-join=%s:%d", self.Member.Addr, self.Member.Port))
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = agent.Wait() }) // the test's context kills the agent
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = s.setup.Await(ctx, name, "client agent", func(ctx context.Context) error {
		var entry struct{ Node *struct{} }
		if err := s.get(ctx, "/v1/catalog/node/client?consistent", &entry); err != nil || entry.Node != nil {
			return err
		}
		return errors.New("the agent is not in the catalog")
	})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint("127.0.0.1:", ports[0])
}

func TestInspectionThroughAClientAgent(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, Driver())
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Timeout: time.Minute, Options: steady}).Setup
	setup.Endpoints, setup.Nodes, setup.KeyPrefix = []string{startClientAgent(t, openStore(t, setup))}, 1, "/team/bench"
	s := openStore(t, setup)
	if members, err := s.Members(t.Context()); err != nil || len(members) != 3 || slices.ContainsFunc(members, func(m driver.Member) bool { return m.NonVoting }) {
		t.Errorf("members: %v, %v", members, err)
	}
	holds := func(what string, want bool) {
		t.Helper()
		if other, err := s.HoldsOtherData(t.Context()); err != nil || other != want {
			t.Errorf("with %s, other data: %v, %v", what, other, err)
		}
	}
	holds("nothing", false)

	// Each run abandons a session. Cleaning one run must not destroy the other's.
	runs := []string{"/team/bench/1-0123abcd/", "/team/bench/1-0123abcde/"}
	for _, run := range runs {
		opened := newSession(s, 0)
		if _, err := opened.CreateEphemeralSequential(t.Context(), []byte(run+"n-"), nil); errors.Join(err, opened.Abandon()) != nil {
			t.Fatal(err)
		}
	}
	holds("the keys and sessions of runs", false)
	for i, run := range runs {
		if err := s.Clean(t.Context(), []byte(run)); err != nil {
			t.Fatal(err)
		}
		if leases, err := s.leases(t.Context()); err != nil || len(leases) != len(runs)-1-i {
			t.Errorf("sessions after cleaning %s: %v, %v", run, leases, err)
		}
	}

	c := s.newConnection()
	defer c.close()
	send := func(method, path, body string) []byte {
		t.Helper()
		r, err := c.send(t.Context(), method, path, []byte(body))
		if err != nil {
			t.Fatal(err)
		}
		return r.body
	}
	for _, key := range []string{"other", "team", "team/", "team/bench-2/a", "team/bench/notes", "team/bench/old/a"} {
		send(http.MethodPut, "/v1/kv/"+key, "foreign")
		holds("the key "+key, true)
		send(http.MethodDelete, "/v1/kv/"+key, "")
	}
	var created struct{ ID string }
	if err := json.Unmarshal(send(http.MethodPut, "/v1/session/create", `{"NodeChecks": []}`), &created); err != nil {
		t.Fatal(err)
	}
	holds("a session", true)
	send(http.MethodPut, "/v1/session/destroy/"+created.ID, "")
	holds("nothing again", false)
	send(http.MethodPut, "/v1/catalog/register", `{"Node": "web", "Address": "127.0.0.1", "Service": {"Service": "web"}}`)
	holds("a service", true)
}

// fakeAgent returns a store whose agent gives the same response to every request.
func fakeAgent(t *testing.T, status int, body string) *store {
	t.Helper()
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, body, status) }))
	t.Cleanup(agent.Close)
	return &store{setup: driver.Setup{Endpoints: []string{agent.URL}, Timeout: time.Minute}, agents: new(connlimit.Servers)}
}

func TestMembersAreUnknownOrRight(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status int
		body   string
		want   []driver.Member // nil: unknown
	}{
		"read replica": {200, `{"Servers": [{"Address": "a:8300", "Voter": true}, {"Address": "b:8300"}]}`, []driver.Member{{Name: "a:8300"}, {Name: "b:8300", NonVoting: true}}},
		"no servers":   {200, `{"Servers": null}`, nil},
		"not JSON":     {200, `<html>`, nil},
		"not found":    {404, `{}`, nil},
		"forbidden":    {403, `Permission denied`, nil},
		"no leader":    {500, `No cluster leader`, nil},
	} {
		if got, err := fakeAgent(t, c.status, c.body).Members(t.Context()); !slices.Equal(got, c.want) || (err != nil) != (c.want == nil) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

func TestFullDiskIsOutOfSpace(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]bool{
		"raft apply failed: write data/raft/raft.db: no space left on device": true,
		"No cluster leader": false,
	} {
		opened := newSession(fakeAgent(t, http.StatusInternalServerError, body), 0)
		if err := opened.Put(t.Context(), []byte("/a"), nil); err == nil || errors.Is(err, driver.ErrNoSpace) != want {
			t.Errorf("%s: %v", body, err)
		}
		opened.Close()
	}
}
