package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// keepings holds the maintenance operations. Each writes the archive at path, using a
// source archive in the same directory. Repeating an interrupted operation resumes it.
var keepings = map[string]func(ctx context.Context, path string, step func()) error{
	"merge": func(ctx context.Context, path string, step func()) error {
		a, err := Open(ctx, path)
		if err != nil {
			return err
		}
		from, err := OpenReadOnly(ctx, path+".from")
		if err != nil {
			return errors.Join(err, a.Close())
		}
		step()
		_, err = a.Merge(ctx, from, MergeOptions{}, func(int, int) { step() })
		return errors.Join(err, from.Close(), a.Close())
	},
	"backup": func(ctx context.Context, path string, step func()) error {
		from, err := OpenReadOnly(ctx, path+".from")
		if err != nil {
			return err
		}
		step()
		return errors.Join(from.Backup(ctx, path, true, func(int, int) { step() }), from.Close())
	},
	"prune": func(ctx context.Context, path string, step func()) error {
		a, err := Open(ctx, path)
		if err != nil {
			return err
		}
		step()
		p, err := a.Prunable(ctx, time.Now().Add(time.Hour))
		if err == nil {
			_, err = a.Prune(ctx, p, func(string, int, int) { step() })
		}
		return errors.Join(err, a.Close())
	},
}

func init() {
	for task, keep := range keepings {
		childTasks[task] = func(ctx context.Context, path string) error {
			backupPages, vacuumPages = 8, 8
			return keep(ctx, path, func() { fmt.Println("step") })
		}
	}
	childTasks["record"] = recordUntilTold
}

// TestKilledDuringMaintenance kills a merge, a backup and a prune at random times. The
// archive must stay intact, and the next attempt must finish the job.
func TestKilledDuringMaintenance(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const runs = 6
	t.Setenv("TMPDIR", t.TempDir())
	source := filepath.Join(t.TempDir(), "source.db")
	from := openAt(t, source)
	for range runs {
		finished(t, from, 1, 2, 400)
	}
	closeNow(t, from)
	data, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	for task, keep := range keepings {
		t.Run(task, func(t *testing.T) {
			for range atLength(3, 50) {
				path := filepath.Join(t.TempDir(), "a.db")
				if err := os.WriteFile(path+".from", data, 0o600); err != nil {
					t.Fatal(err)
				}
				if task == "prune" {
					if err := os.Rename(path+".from", path); err != nil {
						t.Fatal(err)
					}
				}
				killedAtRandom(t, task, path, 2*runs)
				ageDirectories(t, filepath.Dir(path))
				if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) { // an incomplete backup must not appear under its final name
					a := openReadOnly(t, path)
					sound(t, a)
					closeNow(t, a)
				}
				if err := keep(t.Context(), path, func() {}); err != nil {
					t.Fatal("carried on:", err)
				}
				a := openReadOnly(t, path)
				sound(t, a)
				if n := one[int](t, a, "select count(distinct uid) + count(*) from runs"); n != 2*runs {
					t.Errorf("%d runs, want %d", n/2, runs)
				}
				if n := one[int](t, a, "select count(distinct run_id) from chunks"); (n == 0) != (task == "prune") || n%runs != 0 {
					t.Errorf("%d runs have samples", n)
				}
				closeNow(t, a)
				if left, err := filepath.Glob(filepath.Join(filepath.Dir(path), "benchctl-*")); err != nil || len(left) > 0 {
					t.Errorf("left behind: %v, %v", left, err)
				}
			}
		})
	}
}

// ageDirectories makes the temporary directories in dir an hour old. A directory whose owner was killed
// before it had marked it is left alone for a minute, because its owner might still be creating it.
func ageDirectories(t *testing.T, dir string) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "benchctl-*"))
	testenv.Must(t, err)
	old := time.Now().Add(-time.Hour)
	for _, path := range found {
		testenv.Must(t, os.Chtimes(path, old, old))
	}
}

// killedAtRandom starts a child process and kills it at a random time after one of its
// first steps.
func killedAtRandom(t *testing.T, task, path string, steps int) {
	t.Helper()
	c := startChild(t, task, path)
	for range 1 + rand.IntN(steps) {
		if _, err := c.out.ReadString('\n'); err != nil {
			break // the child finished first
		}
	}
	time.Sleep(rand.N(3 * time.Millisecond))
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	c.Wait()
	if c.stderr.Len() > 0 {
		t.Errorf("%s: %s", task, c.stderr.String())
	}
}

// recordUntilTold archives at least two runs and continues until its input ends. It prints
// a line after each run.
func recordUntilTold(ctx context.Context, path string) error {
	a, err := Open(ctx, path)
	if err != nil {
		return err
	}
	defer a.Close()
	told := make(chan struct{})
	go func() {
		defer close(told)
		io.Copy(io.Discard, os.Stdin)
	}()
	for n := 1; ; n++ {
		w, err := begin(ctx, a, 2, testPhases)
		if err != nil {
			return err
		}
		if _, err := writeLoad(w, 2, len(testPhases), 4, 200); err != nil {
			return err
		}
		if err := w.Finish(ctx, record.Complete, ""); err != nil {
			return err
		}
		fmt.Println("finished")
		if n < 2 {
			continue
		}
		select {
		case <-told:
			return a.Close()
		default:
		}
	}
}

// TestAllAtOnce uses one archive concurrently from two recording processes, merges, three
// readers and a backup.
func TestAllAtOnce(t *testing.T) {
	testenv.Slow(t)
	path, theirs := filepath.Join(t.TempDir(), "a.db"), filepath.Join(t.TempDir(), "theirs.db")
	a, other := openAt(t, path), openAt(t, theirs)
	finished(t, a, 1, 1, 10)
	recorders := []*child{startChild(t, "record", path), startChild(t, "record", path)}

	over := make(chan struct{})
	group, ctx := errgroup.WithContext(t.Context())
	meanwhile := func(work func(a *Archive) error) {
		group.Go(func() error {
			a, err := OpenReadOnly(ctx, path)
			if err != nil {
				return err
			}
			for done := false; !done && err == nil; {
				select {
				case <-over:
					done = true // make one last pass
				default:
				}
				err = work(a)
				time.Sleep(10 * time.Millisecond) // leave CPU time for the writers
			}
			return errors.Join(err, a.Close())
		})
	}
	for range 3 {
		meanwhile(func(a *Archive) error {
			_, err := a.Accounts(ctx)
			return err
		})
	}
	copied := filepath.Join(t.TempDir(), "copy.db")
	meanwhile(func(a *Archive) error { return a.Backup(ctx, copied, true, silent) })

	runs := 1
	for began, n := time.Now(), 0; n < 3 || time.Since(began) < atLength(0, 30*time.Second); n++ {
		finished(t, other, 1, 2, 200)
		runs += mergeFrom(t, a, theirs).Runs
	}
	for _, c := range recorders {
		c.in.Close()
		said, err := io.ReadAll(c.out)
		if err != nil {
			t.Error(err)
		}
		c.wait(t)
		runs += strings.Count(string(said), "finished")
	}
	close(over)
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	t.Log(runs, "runs")
	for _, path := range []string{path, copied} {
		a := openReadOnly(t, path)
		found, err := a.Runs(t.Context())
		if err != nil || len(found) != runs {
			t.Errorf("%s has %d runs, %d were finished (%v)", path, len(found), runs, err)
		}
		for _, r := range found {
			if r.State != record.Complete {
				t.Errorf("run %d is %s: %s", r.ID, r.State, r.Error)
			}
			checkSums(t, a, r.ID)
		}
		sound(t, a)
	}
}

// TestMaintenanceWaitsForLock merges and prunes while another program has locked the
// archive.
func TestMaintenanceWaitsForLock(t *testing.T) {
	a, from := open(t), openReadOnly(t, eventful(t))
	for _, work := range []func() error{
		func() error { _, err := a.Merge(t.Context(), from, MergeOptions{}, silent); return err },
		func() error {
			p, err := a.Prunable(t.Context(), time.Now().Add(time.Hour))
			if err == nil {
				_, err = a.Prune(t.Context(), p, unseen)
			}
			return err
		},
	} {
		said, release := listen(a), lockedBy(t, a.Path())
		go func() {
			<-said.first
			release()
		}()
		if err := work(); err != nil || said.free.Load() != 1 {
			t.Errorf("told %d times of the end of a lock, %v", said.free.Load(), err)
		}
	}
	if n := one[int](t, a, "select count(*) from runs where pruned_at is not null"); n != 3 {
		t.Errorf("of %d runs the samples were dropped", n)
	}
	sound(t, a)
}
