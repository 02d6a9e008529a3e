package consul

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/testing/enginetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// leastPrivilege runs tests with tokens that cover only the key prefix. The setup `admin`
// has the management token.
func leastPrivilege(t *testing.T, admin driver.Setup) {
	testenv.Quiet(t)
	s, err := newStore(admin)
	if err != nil {
		t.Fatal(err)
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
	with := func(policy, rules string) driver.Setup {
		t.Helper()
		send(http.MethodPut, "/v1/acl/policy", fmt.Sprintf(`{"Name": %q, "Rules": %q}`, policy, rules))
		var made struct{ SecretID string }
		if err := json.Unmarshal(send(http.MethodPut, "/v1/acl/token", fmt.Sprintf(`{"Policies": [{"Name": %q}]}`, policy)), &made); err != nil {
			t.Fatal(err)
		}
		setup := admin
		setup.KeyPrefix, setup.Options = "/team/bench", maps.Clone(admin.Options)
		setup.Options["credentials"] = filepath.Join(t.TempDir(), "credentials")
		if err := os.WriteFile(setup.Options["credentials"], []byte("token:"+made.SecretID), 0o600); err != nil {
			t.Fatal(err)
		}
		return setup
	}
	const keys = `key_prefix "team/bench/" { policy = "write" }`
	full := with("full", keys+"\n"+`session_prefix "" { policy = "write" }`)
	keysOnly, reader := with("keys", keys), with("read", `key_prefix "" { policy = "read" }`)
	if other, err := s.HoldsOtherData(t.Context()); other || err != nil {
		t.Errorf("a management token sees other data: %v, %v", other, err)
	}
	if _, err := openStore(t, keysOnly).HoldsOtherData(t.Context()); err == nil {
		t.Error("a token that cannot see all data is sure that there is none")
	}
	for _, key := range []string{"team/other", "team/bench-2/a", "team/bench/kept"} {
		send(http.MethodPut, "/v1/kv/"+key, "foreign")
	}
	state := func() (all string) {
		for _, path := range []string{"/v1/kv/?recurse", "/v1/session/list", "/v1/acl/policies", "/v1/operator/autopilot/configuration"} {
			all += string(send(http.MethodGet, path, "")) + "\n"
		}
		return all
	}
	before := state()

	if g, err := Driver().Guarantees(t.Context(), full); err != nil || len(g.Lacks) > 0 || g.Durability != driver.NotKnown {
		t.Errorf("without agent:read: %+v: %v", g, err)
	}
	enginetest.RunAndClean(t, Driver(), full, sample.OpSet, sample.OpList, sample.OpCreateSequential, sample.OpLock)
	if g, err := Driver().Guarantees(t.Context(), keysOnly); err != nil || !slices.Contains(g.Lacks, driver.CapabilityCreateEphemeral) {
		t.Errorf("without session:write: %+v: %v", g, err)
	}
	if members, err := openStore(t, keysOnly).Members(t.Context()); err != nil || len(members) != 1 {
		t.Errorf("members without operator:read: %v, %v", members, err)
	}
	if err := openStore(t, keysOnly).Clean(t.Context(), []byte("/team/bench/1-0123abcd/")); err != nil {
		t.Errorf("clean without session:write: %v", err)
	}
	if err := openStore(t, reader).CheckAccess(t.Context()); err == nil {
		t.Error("a token that may only read has access")
	}
	full.Options[driver.OptionSessionTimeout] = (8 * time.Second).String()
	for want, setup := range map[string]driver.Setup{"may not write below /team/bench": reader, "at least 14s, twice the servers' session_ttl_min": full} {
		if _, err := Driver().Guarantees(t.Context(), setup); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
	if after := state(); after != before {
		t.Errorf("before:\n%safter:\n%s", before, after)
	}
}

func TestUnusableEndpoints(t *testing.T) {
	t.Parallel()
	web, secure := httptest.NewServer(http.NotFoundHandler()), httptest.NewTLSServer(http.NotFoundHandler())
	defer web.Close()
	defer secure.Close()
	answering := func(text string) string {
		return enginetest.Listen(t, func(c net.Conn) {
			_, _ = c.Read(make([]byte, 4096))
			_, _ = io.WriteString(c, text)
		})
	}
	options, err := driver.FillOptions(name, Driver().Info().Options, nil)
	if err != nil {
		t.Fatal(err)
	}
	for endpoint, want := range map[string]string{
		web.URL:                                   "does not speak Consul's HTTP API",
		answering("-ERR unknown command\r\n"):     "does not speak Consul's HTTP API",
		answering(""):                             "without an HTTP response",
		secure.Listener.Addr().String():           "consul.tls-ca",
		"https://" + web.Listener.Addr().String(): "consul.tls-ca",
		"nats://" + web.Listener.Addr().String():  "has the scheme nats",
	} {
		setup := driver.Setup{Nodes: 1, External: true, Endpoints: []string{endpoint}, Reads: driver.Linearizable, Options: options, Timeout: time.Minute}
		if _, err := Driver().Guarantees(t.Context(), setup); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v\nwant %s", endpoint, err, want)
		}
		if _, err := Driver().Open(t.Context(), setup); !driver.IsRefused(err) {
			t.Errorf("%s: open: %v", endpoint, err)
		}
	}
}
