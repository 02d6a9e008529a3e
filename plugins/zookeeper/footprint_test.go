package zookeeper

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// outcome collects a run's failures, violations and warnings.
type outcome struct {
	problems []string
	verdicts int
}

func (*outcome) Started(time.Time, string) error                   { return nil }
func (*outcome) PhaseStarted(int, time.Duration) error             { return nil }
func (*outcome) Offered(int, record.Offered) error                 { return nil }
func (*outcome) Chunk(sample.Header, []byte) error                 { return nil }
func (*outcome) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (*outcome) Progress(int, time.Duration, int64, int64)         {}
func (*outcome) Incident(time.Duration, driver.Incident) error     { return nil }

func (o *outcome) Failure(_ int, f record.Failure) error {
	o.problems = append(o.problems, fmt.Sprintf("%+v", f))
	return nil
}

func (o *outcome) Verdict(_ int, v record.Verdict) error {
	if o.verdicts++; v.Result != record.Held {
		o.problems = append(o.problems, fmt.Sprintf("%+v", v))
	}
	return nil
}

func (o *outcome) Finished(f protocol.Finished) error {
	for _, warning := range f.Warnings {
		mentions := func(text string) bool { return strings.Contains(warning, text) }
		if !slices.ContainsFunc([]string{"load generator", "to be encoded", " stalled"}, mentions) { // these depend on the test machine's load
			o.problems = append(o.problems, warning)
		}
	}
	return nil
}

// runAndClean executes one phase of each operation through the engine, and returns its
// failures and warnings.
func runAndClean(t *testing.T, setup driver.Setup, each int64, ops ...sample.Op) []string {
	t.Helper()
	l := &load.Load{Name: "test", Version: 1, Keys: load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential}, Values: load.Values{Size: 20}}
	for _, op := range ops {
		l.Phases = append(l.Phases, load.Phase{Name: op.String(), Ops: each, Mix: []load.Share{{Op: op, Weight: 1}}})
	}
	plugin, o, prefix := drivertest.Serve(t, Driver()), new(outcome), setup.Root()+"/run"
	request := protocol.RunRequest{Setup: setup, Load: l, Threads: 1, Seed: 1, KeyPrefix: prefix, StartTimeout: time.Minute, Verify: load.VerifyReadBack}
	if err := plugin.Run(t.Context(), request, o); err != nil || o.verdicts == 0 {
		t.Fatalf("%v, %d verdicts", err, o.verdicts)
	}
	if err := plugin.Clean(t.Context(), setup, prefix+"/"); err != nil {
		t.Fatal(err)
	}
	return o.problems
}

// snapshot records the state of a znode and its descendants.
func snapshot(t *testing.T, admin *zk.Conn, znode string, into map[string]string) map[string]string {
	t.Helper()
	value, stat, err := admin.Get(znode)
	if err != nil {
		t.Fatal(znode, err)
	}
	children, _, err := admin.Children(znode)
	if err != nil {
		t.Fatal(znode, err)
	}
	into[znode] = fmt.Sprintf("%q, written at %d, ACL version %d", value, stat.Mzxid, stat.Aversion)
	for _, child := range children {
		snapshot(t, admin, path.Join(znode, child), into)
	}
	return into
}

func TestAnExternalServer(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	// A small jute.maxbuffer makes the transaction size limit easy to reach.
	options := quick("sync", "false", "tick-time", "1s", "session-timeout", "20s")
	options["jvm-flags"] += " -Djute.maxbuffer=4096"
	deployed := deploy(t, Driver(), driver.Setup{Timeout: hangThreshold, Options: options})
	setup := asExternal(t, deployed, options)
	with := func(option, value string) driver.Setup {
		changed := setup
		changed.Options = maps.Clone(setup.Options)
		changed.Options[option] = value
		return changed
	}

	t.Run("many ephemeral keys leave a log that the server can read", func(t *testing.T) {
		const keys = 400 // the paths total more than twice jute.maxbuffer, and so does a list response
		problems := runAndClean(t, setup, keys, sample.OpCreateEphemeral)
		if len(problems) != 1 || !strings.Contains(problems[0], " extra session") {
			t.Errorf("%q", problems)
		}
		node := deployed.Names()[0]
		if err := deployed.KillNode(t.Context(), node); err != nil {
			t.Fatal(err)
		}
		if err := deployed.StartNode(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	})

	t.Run("extra sessions are opened only when needed, and end with their owner", func(t *testing.T) {
		store := open(t, setup)
		s, other := store.must(t, 0), store.must(t, 0)
		prefix := []byte("/benchctl/e/" + strings.Repeat("x", 200))
		for i := range 60 {
			key, err := s.CreateEphemeralSequential(t.Context(), prefix, nil)
			if err == nil && i < 40 {
				err = s.Delete(t.Context(), []byte(key))
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if len(s.extra) != 1 {
			t.Errorf("%d extra sessions for 20 paths of 222 bytes", len(s.extra))
		}
		s.Close()
		eventually(t, func() error {
			if keys, err := other.List(t.Context(), []byte("/benchctl/e/")); err != nil || len(keys) > 0 {
				return fmt.Errorf("%d keys are left: %w", len(keys), err)
			}
			return nil
		})
	})

	t.Run("space", func(t *testing.T) {
		space, err := open(t, setup).Space(t.Context())
		if err != nil || space.Used < znodeOverhead || space.Limit < 80<<20 || space.Limit > 96<<20 {
			t.Errorf("%+v, %v", space, err)
		}
	})

	t.Run("a clamped session timeout", func(t *testing.T) {
		_, err := Driver().Guarantees(t.Context(), with("session-timeout", "1s"))
		if want := "grants a session timeout of 2s instead of 1s"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	})

	t.Run("two addresses of one server", func(t *testing.T) {
		twice := setup
		twice.Endpoints = []string{setup.Endpoints[0], newProxy(t, setup.Endpoints[0]).address}
		checkGuarantees(t, twice, driver.DurableMemory, driver.Linearizable, "")
	})

	t.Run("TLS to a plain port", func(t *testing.T) {
		refused(t, "the server does not speak TLS", with("tls-ca", drivertest.NewCertificates(t).CA))
	})

	t.Run("missing parents of the key prefix are removed again", func(t *testing.T) {
		nested := setup
		nested.KeyPrefix = "/new/bench"
		if problems := runAndClean(t, nested, 5, sample.OpCreate); len(problems) > 0 {
			t.Errorf("%q", problems)
		}
		if exists, _, err := open(t, setup).must(t, 0).zk().Exists("/new"); exists || err != nil {
			t.Errorf("/new exists: %v, %v", exists, err)
		}
	})

	t.Run("a least-privileged user changes nothing outside the run", func(t *testing.T) {
		store := open(t, setup)
		admin := store.must(t, 0).zk()
		if err := admin.AddAuth("digest", []byte("admin:secret")); err != nil {
			t.Fatal(err)
		}
		private := zk.DigestACL(zk.PermAll, "admin", "secret")
		grant := func(permissions int32) []zk.ACL {
			return slices.Concat(private, zk.DigestACL(permissions, "bench", "right"))
		}
		for _, znode := range []struct {
			path string
			acl  []zk.ACL
		}{
			{"/team", private},
			{"/team/data", private},
			{"/team/bench", grant(zk.PermCreate | zk.PermRead | zk.PermDelete)},
			{"/team/bench/notes", private},
			{"/team/append", grant(zk.PermCreate | zk.PermRead)},
		} {
			if _, err := admin.Create(znode.path, []byte("foreign"), 0, znode.acl); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := admin.SetACL("/", private, -1); err != nil {
			t.Fatal(err)
		}
		state := func() map[string]string {
			settings, err := store.ask(t.Context(), setup.Endpoints[0], "conf")
			if err != nil || fields(settings)["tickTime"] != "1000" {
				t.Fatal(settings, err)
			}
			state := fields(settings)
			maps.DeleteFunc(state, func(name, _ string) bool { return strings.HasSuffix(name, "Size") }) // sizes of the data directories
			return snapshot(t, admin, "/", state)
		}
		file := filepath.Join(t.TempDir(), "credentials")
		if err := os.WriteFile(file, []byte("bench:right"), 0o600); err != nil {
			t.Fatal(err)
		}
		user := with("credentials", file)
		user.KeyPrefix = "/team/bench"
		before := state()
		// The run's directory has more children than fit in jute.maxbuffer.
		if problems := runAndClean(t, user, 400, sample.OpCreate, sample.OpList); len(problems) > 0 {
			t.Errorf("%q", problems)
		}
		if after := state(); !maps.Equal(before, after) {
			t.Errorf("before: %v\nafter:  %v", before, after)
		}
		user.KeyPrefix = "/team/append"
		refused(t, "the ACL of /team/append must grant create, read and delete", user)
	})
}

// The limit must hold for servers with default settings, whatever the options say.
func TestEphemeralPathsFitADefaultServer(t *testing.T) {
	for _, flags := range []string{"", "-Djute.maxbuffer=8000000"} {
		s, err := newStore(driver.Setup{Options: map[string]string{"jvm-flags": flags}})
		if err != nil || s.transactionLimit > 1<<20-1024 || s.transactionLimit < 1<<19 {
			t.Errorf("%q: %d, %v", flags, s.transactionLimit, err)
		}
	}
}
