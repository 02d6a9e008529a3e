package nats

import (
	"cmp"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestLibraryClientUsesTheBucketOfTheSessions(t *testing.T) {
	t.Parallel()
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Timeout: 30 * time.Second, Options: map[string]string{optionPing: "2s"}}).Setup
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
	err = cmp.Or(client.Put(t.Context(), key, []byte("v")), client.Get(t.Context(), key))
	if err != nil {
		t.Fatal(err)
	}
	if l := (natsDriver{}).Library(setup); l.Settings == "" || l.RemedyOption != "" {
		t.Errorf("with its remedy, the library is %+v", l)
	}
}
