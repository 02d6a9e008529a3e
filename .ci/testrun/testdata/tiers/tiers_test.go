package tiers

import (
	"errors"
	"os"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func record(t *testing.T) {
	f, err := os.OpenFile(os.Getenv("TESTRUN_RAN"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(t.Name() + " "); err != nil {
		t.Fatal(err)
	}
}

func TestAlone(t *testing.T) {
	testenv.Quiet(t)
	if !testenv.Alone() {
		t.Fatal("other tests may be running")
	}
	record(t)
}

func TestPlain(t *testing.T) { record(t) }

func TestStores(t *testing.T) {
	t.Run("bundled", record)
	t.Run("installed (1+1)", func(t *testing.T) {
		testenv.Need(t, testenv.Redis, func() error { return nil })
		record(t)
	})
	t.Run("missing", func(t *testing.T) {
		testenv.Need(t, testenv.Redis, func() error { return errors.New("not installed") })
		record(t)
	})
}
