package nats

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/testing/enginetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// accounts is a server configuration. It gives the user named "least" the permissions that
// docs/stores/nats.md lists for an existing bucket with one replica.
const accounts = `accounts { A { jetstream { max_file: 100000000, max_mem: 10000000 }, users: [
  {user: admin, password: secret}
  {user: creator, password: secret, permissions: {publish: {deny: "$JS.API.STREAM.DELETE.>"}}}
  {user: least, password: secret, permissions: {subscribe: "_INBOX.>", publish: [
    "$KV.benchctl.team.bench.>", "$JS.API.INFO", "$JS.API.STREAM.INFO.KV_benchctl", "$JS.API.STREAM.PURGE.KV_benchctl",
    "$JS.API.DIRECT.GET.KV_benchctl.$KV.benchctl.team.bench.>",
    "$JS.API.CONSUMER.CREATE.KV_benchctl.*.$KV.benchctl.team.bench.>", "$JS.API.CONSUMER.DELETE.KV_benchctl.*"]}}
]}}
`

// foreign is an external server that benchctl did not deploy.
type foreign struct {
	setup driver.Setup
	js    jetstream.JetStream // connected as the administrator
}

func (f foreign) as(t *testing.T, user string) driver.Setup {
	t.Helper()
	secret := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(secret, []byte(user+":secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	setup := f.setup
	setup.External, setup.KeyPrefix = true, "/team/bench"
	var err error
	if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, map[string]string{"credentials": secret}); err != nil {
		t.Fatal(err)
	}
	return setup
}

// bucket creates a pre-existing bucket with three revisions of one key.
func (f foreign) bucket(t *testing.T, change func(*jetstream.StreamConfig)) {
	t.Helper()
	config := jetstream.StreamConfig{
		Name: stream, Subjects: []string{subjects + ">"}, MaxMsgsPerSubject: 5, MaxBytes: 5_000_000,
		Discard: jetstream.DiscardNew, AllowRollup: true, DenyDelete: true, AllowDirect: true,
	}
	change(&config)
	if _, err := f.js.CreateStream(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{"one", "two", "three"} {
		if _, err := f.js.Publish(t.Context(), subjects+"note", []byte(value)); err != nil {
			t.Fatal(err)
		}
	}
}

// contents is a stream's configuration with the counts of its messages and their bytes.
type contents struct {
	Config          jetstream.StreamConfig
	Messages, Bytes uint64
	Consumers       int
}

func (f foreign) streams(t *testing.T) map[string]contents {
	t.Helper()
	found, list := map[string]contents{}, f.js.ListStreams(t.Context())
	for info := range list.Info() {
		found[info.Config.Name] = contents{info.Config, info.State.Msgs, info.State.Bytes, info.State.Consumers}
	}
	if err := list.Err(); err != nil {
		t.Fatal(err)
	}
	return found
}

// unchanged records the streams, and returns a function that fails the test if they have
// changed since.
func (f foreign) unchanged(t *testing.T) func() {
	before := f.streams(t)
	return func() {
		t.Helper()
		if diff := cmp.Diff(before, f.streams(t)); diff != "" {
			t.Errorf("the streams have changed:\n%s", diff)
		}
	}
}

func open(t *testing.T, setup driver.Setup) (*store, *session) {
	t.Helper()
	opened, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	s, err := opened.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close(); opened.Close() })
	return opened.(*store), s.(*session)
}

// rejects checks that both a dry run and a run fail with an error that contains want.
func rejects(t *testing.T, setup driver.Setup, want string) {
	t.Helper()
	_, dry := Driver().Guarantees(t.Context(), setup)
	_, run := Driver().Open(t.Context(), setup)
	for _, err := range []error{dry, run} {
		if !driver.IsRefused(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestExternalServer(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t)
	f := foreign{setup: drivertest.Deploy(t, drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Files["nats.conf"] += accounts
		}
		return nodes, err
	}}, driver.Setup{Options: map[string]string{"sync-interval": "2m"}}).Setup}
	admin, err := nats.Connect(f.setup.Endpoints[0], nats.UserInfo("admin", "secret"))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if f.js, err = jetstream.New(admin); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]func(*testing.T){
		"least privilege":    f.leastPrivilege,
		"created streams":    f.createdStreams,
		"real settings":      f.realSettings,
		"harmful settings":   f.harmfulSettings,
		"consumers":          f.consumers,
		"inspection":         f.inspection,
		"full bucket":        f.fullBucket,
		"unusable endpoints": f.unusableEndpoints,
	} {
		t.Run(name, test)
		f.deleteStreams(t)
	}
}

func (f foreign) deleteStreams(t *testing.T) {
	for name := range f.streams(t) {
		if err := f.js.DeleteStream(t.Context(), name); err != nil {
			t.Fatal(err)
		}
	}
}

func (f foreign) leastPrivilege(t *testing.T) {
	setup := f.as(t, "least")
	rejects(t, setup, `does not exist and cannot be created: nats: permissions violation: Permissions Violation for Publish to "$JS.API.STREAM.CREATE.KV_benchctl"`)
	f.bucket(t, func(*jetstream.StreamConfig) {})
	defer f.unchanged(t)()
	g, err := Driver().Guarantees(t.Context(), setup)
	if want := []driver.Capability{driver.CapabilityTransaction, driver.CapabilityCreateSequential}; err != nil || !slices.Equal(g.Lacks, want) {
		t.Errorf("lacks %v, want %v: %v", g.Lacks, want, err)
	}
	enginetest.RunAndClean(t, Driver(), setup, sample.OpSet, sample.OpGet, sample.OpList)
	opened, _ := open(t, setup)
	if space, err := opened.Space(t.Context()); err != nil || space.Used == 0 || space.Limit != 5_000_000 || space.Setting != "max_bytes" {
		t.Errorf("%+v: %v", space, err)
	}
	setup.KeyPrefix = "/team"
	rejects(t, setup, `Publish to "$KV.benchctl.team.=probe"`)
}

func (f foreign) createdStreams(t *testing.T) {
	setup := f.as(t, "admin")
	stillNone := f.unchanged(t)
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || len(g.Lacks) > 0 || g.Durability != driver.NotKnown {
		t.Errorf("%+v: %v", g, err)
	}
	stillNone()
	enginetest.RunAndClean(t, Driver(), setup, sample.OpCreateSequential)
	stillNone()
	opened, _ := open(t, setup)
	if space, err := opened.Space(t.Context()); err != nil || space.Limit != 100_000_000 || space.Setting != "max_storage" {
		t.Errorf("%+v: %v", space, err)
	}
	if err := opened.Close(); err != nil { // simulates a run that fails before it starts
		t.Error(err)
	}
	stillNone()
	dry, err := drivertest.Serve(t, Driver()).Open(t.Context(), setup) // as --dry-run does
	if err != nil {
		t.Fatal(err)
	}
	dry.HangUp()
	stillNone()
	rejects(t, f.as(t, "creator"), "$JS.API.STREAM.DELETE.KV_benchctl")
	stillNone()

	_, s := open(t, setup)
	stillThere := f.unchanged(t)
	if _, err := s.conn.RequestMsgWithContext(t.Context(), impossibleDelete(stream)); err != nil {
		t.Fatal(err)
	}
	stillThere()
	if err := s.Put(t.Context(), []byte("/other"), nil); err != nil {
		t.Fatal(err)
	}
	err = drivertest.Serve(t, Driver()).Clean(t.Context(), setup, "/team/bench/1/")
	if left, _ := driver.AsLeftBehind(err); !strings.HasPrefix(left, "the stream KV_benchctl, which benchctl created, is left behind") {
		t.Errorf("clean a bucket that another client uses: %v", err)
	}
}

func (f foreign) realSettings(t *testing.T) {
	f.bucket(t, func(c *jetstream.StreamConfig) {
		c.Storage, c.MaxMsgSize, c.AllowDirect = jetstream.MemoryStorage, 4096, false
	})
	bucket, err := f.js.Stream(t.Context(), stream)
	if err == nil {
		err = bucket.Purge(t.Context()) // a pre-existing bucket must be kept even if it is empty
	}
	if err != nil {
		t.Fatal(err)
	}
	defer f.unchanged(t)()
	setup := f.as(t, "admin")
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.Durability != driver.DurableMemory || g.LargestValue != 3072 {
		t.Errorf("%+v: %v", g, err)
	}
	enginetest.RunAndClean(t, Driver(), setup, sample.OpGet, sample.OpCreateSequential)
}

func (f foreign) harmfulSettings(t *testing.T) {
	for want, change := range map[string]func(*jetstream.StreamConfig){
		"discard: old": func(c *jetstream.StreamConfig) { c.Discard = jetstream.DiscardOld },
		"max_age":      func(c *jetstream.StreamConfig) { c.MaxAge = time.Hour },
		"max_msgs":     func(c *jetstream.StreamConfig) { c.MaxMsgs = 10 },
		"deny_purge":   func(c *jetstream.StreamConfig) { c.DenyPurge, c.AllowRollup = true, false },
		"republish":    func(c *jetstream.StreamConfig) { c.RePublish = &jetstream.RePublish{Source: ">", Destination: "out.>"} },
	} {
		f.bucket(t, change)
		check := f.unchanged(t)
		rejects(t, f.as(t, "admin"), want)
		check()
		f.deleteStreams(t)
	}
}

func (f foreign) consumers(t *testing.T) {
	f.bucket(t, func(c *jetstream.StreamConfig) { c.MaxConsumers = 3 })
	_, s := open(t, f.as(t, "least"))
	for range 50 {
		if _, err := s.List(t.Context(), []byte("/team/bench/")); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Watch(t.Context(), []byte("/team/bench/")); err != nil {
		t.Fatal(err)
	}
	if err := s.AwaitAbsent(t.Context(), []byte("/team/bench/a")); err != nil {
		t.Fatal(err)
	}
	s.Close()
	for deadline := time.Now().Add(inactiveThreshold / 2); f.streams(t)[stream].Consumers > 0; time.Sleep(driver.ReconnectPause) {
		if time.Now().After(deadline) {
			t.Fatal("closing the session did not delete its consumers")
		}
	}
}

func (f foreign) unusableEndpoints(t *testing.T) {
	other := enginetest.Listen(t, func(c net.Conn) { _, _ = io.WriteString(c, "SSH-2.0-test\r\n") })
	server := f.setup.Endpoints[0]
	for want, endpoints := range map[string][]string{
		"does not speak the NATS protocol": {server, other},
		"are the same server":              {server, "nats://" + server},
		"nats.tls-ca":                      {"tls://" + server},
	} {
		setup := f.as(t, "admin")
		setup.Endpoints, setup.Nodes = endpoints, len(endpoints)
		rejects(t, setup, want)
	}
	setup := f.as(t, "admin")
	setup.Endpoints = []string{enginetest.Listen(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })}
	if _, err := Driver().Guarantees(t.Context(), setup); !driver.IsRefused(err) || !strings.Contains(err.Error(), "no NATS greeting") {
		t.Errorf("a server that waits for its client to speak: %v", err)
	}
}

// TestExternalCluster uses a replicated bucket, for which the servers handle requests
// differently.
func TestExternalCluster(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t)
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: map[string]string{"sync-interval": "2m"}}).Setup
	_, s := open(t, setup) // creates the streams without benchctl's mark, as an operator would
	if err := s.Put(t.Context(), []byte("/note"), []byte("one")); err != nil {
		t.Fatal(err)
	}
	defer foreign{js: s.js}.unchanged(t)()
	setup.External, setup.KeyPrefix = true, "/team/bench"
	if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.HeldBy != driver.Majority || g.Reads != driver.Sequential || len(g.Lacks) > 0 {
		t.Errorf("%+v: %v", g, err)
	}
	enginetest.RunAndClean(t, Driver(), setup, sample.OpSet, sample.OpList, sample.OpCreateSequential)
	setup.Endpoints, setup.Nodes = setup.Endpoints[:1], 1
	found, err := drivertest.Serve(t, Driver()).Inspect(t.Context(), setup, true)
	if err != nil || found.Voters() != 3 || found.OtherData == nil || !*found.OtherData || found.Space == nil || found.Space.Unknown == "" {
		t.Errorf("through one endpoint: %+v: %v", found, err)
	}
}

func TestGuaranteesOfAnExistingBucket(t *testing.T) {
	for _, c := range []struct {
		nodes, replicas int
		direct          bool
		heldBy          driver.Holders
		reads           driver.Consistency
	}{
		{3, 3, true, driver.Majority, driver.Stale},
		{3, 3, false, driver.Majority, driver.Sequential},
		{1, 3, true, driver.Majority, driver.Stale},
		{3, 1, true, driver.Primary, driver.Linearizable},
		{7, 5, false, driver.NotKnown, driver.Sequential},
	} {
		l := layout{bucket: jetstream.StreamConfig{Replicas: c.replicas, AllowDirect: c.direct}}
		g := l.guarantees(driver.Setup{Nodes: c.nodes, Reads: driver.Stale}, driver.NotKnown)
		if g.HeldBy != c.heldBy || g.Reads != c.reads || (g.FailureDetection != "") != (c.replicas > 1) {
			t.Errorf("%+v: %+v", c, g)
		}
	}
}
