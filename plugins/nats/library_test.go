package nats

import (
	"cmp"
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestLibraryClientUsesTheBucketOfTheSessionsWithDirectGets(t *testing.T) {
	t.Parallel()
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Timeout: 30 * time.Second, Options: map[string]string{optionPing: "2s"}}).Setup
	store, err := Driver().Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	client, err := natsDriver{}.OpenLibraryClient(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	key := setup.Root() + "/library"
	if client.Get(t.Context(), key) == nil {
		t.Error("an absent key was read")
	}
	err = cmp.Or(client.Put(t.Context(), key, []byte("v")), driver.PollRecovery(t.Context(), func(ctx context.Context) error { return client.Get(ctx, key) }))
	if err != nil {
		t.Fatal(err)
	}
	status, err := client.(libraryClient).bucket.Status(t.Context())
	if err != nil || !status.(*jetstream.KeyValueBucketStatus).StreamInfo().Config.AllowDirect {
		t.Errorf("the bucket has no direct gets: %v", err)
	}
	expectReopeningKeepsTheBucket(t, setup, client.(libraryClient), key)
	if l := (natsDriver{}).Library(setup); l.Settings == "" || l.RemedyOption != "" {
		t.Errorf("with its remedy, the library is %+v", l)
	}
}

func expectReopeningKeepsTheBucket(t *testing.T, setup driver.Setup, client libraryClient, key string) {
	t.Helper()
	config := func() jetstream.StreamConfig {
		status, err := client.bucket.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return status.(*jetstream.KeyValueBucketStatus).StreamInfo().Config
	}
	before := config()
	for _, reads := range []driver.Consistency{driver.Stale, driver.Sequential} {
		setup.Reads = reads
		second, err := Driver().Open(t.Context(), setup)
		if err != nil {
			t.Fatal(err)
		}
		err = second.Close()
		if err != nil {
			t.Fatal(err)
		}
		after := config()
		if !reflect.DeepEqual(after, before) {
			t.Fatalf("opening the store for %s reads changed the bucket from\n%+v to\n%+v", reads, before, after)
		}
		err = client.Get(t.Context(), key)
		if err != nil {
			t.Fatalf("after opening the store for %s reads: %v", reads, err)
		}
	}
}
