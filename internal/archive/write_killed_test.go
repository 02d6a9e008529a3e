package archive

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// migrateArchive prints "ready" and migrates an archive.
func migrateArchive(ctx context.Context, path string) error {
	fmt.Println("ready")
	_, err := prepare(ctx, path)
	return err
}

// killed starts a child process, waits for it to print a line, and sends SIGKILL after a
// delay.
func killed(t *testing.T, task, path, says string, after time.Duration) {
	t.Helper()
	c := startChild(t, task, path)
	if says != "" {
		c.says(t, says)
	}
	time.Sleep(after)
	if err := c.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	c.Wait()
}

// TestKilledAtAnyTime kills one process while it records runs, and a second process while
// it migrates an archive. The archive must pass Verify and remain usable.
func TestKilledAtAnyTime(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	rng := rand.New(rand.NewPCG(9, 10))
	t.Run("recording", func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "test.db")
		closeNow(t, openAt(t, path))
		for range atLength(8, 50) {
			killed(t, "runs", path, "", time.Duration(rng.IntN(200))*time.Millisecond)
			a := openReadOnly(t, path)
			sound(t, a)
			closeNow(t, a)
		}
		a := openAt(t, path)
		finished(t, a, 1, 1, 10)
		sound(t, a)
		runs, err := a.Runs(t.Context())
		if err != nil {
			t.Error(err)
		}
		for _, run := range runs {
			if run.State != record.Complete && run.State != record.Interrupted {
				t.Errorf("run %d is %s", run.ID, run.State)
			}
		}
	})
	t.Run("migrating", func(t *testing.T) {
		path := ofSchema(t, 3)
		whole := ofSchema(t, 3)
		want := contentsOf(t, openReadOnly(t, whole))
		for range atLength(8, 50) {
			killed(t, "migrate", path, "ready", time.Duration(rng.IntN(60))*time.Millisecond)
			a := openReadOnly(t, path)
			sound(t, a)
			if diff := cmp.Diff(want, contentsOf(t, a), cmpopts.IgnoreFields(record.Run{}, "UID"), cmpopts.IgnoreFields(record.Experiment{}, "UID")); diff != "" {
				t.Fatal(diff)
			}
			done := one[int64](t, a, "select max(version_id) from goose_db_version") == Schema
			closeNow(t, a)
			if done { // start over with an old archive
				if err := errors.Join(remove(path), copyFile(whole, path)); err != nil {
					t.Fatal(err)
				}
			}
		}
		sound(t, openAt(t, path))
	})
}
