package archive

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// childTasks holds the tasks that the test binary performs when it is started as a child
// process.
var childTasks = map[string]func(ctx context.Context, path string) error{
	"runs":    writeRuns,
	"endless": writeEndlessly,
	"hold":    holdRun,
	"migrate": migrateArchive,
	"idle":    holdBriefly,
}

const (
	childRuns    = 4
	childThreads = 3
	childChunks  = 25
)

// writeRuns archives a few complete runs.
func writeRuns(ctx context.Context, path string) error {
	a, err := Open(ctx, path)
	if err != nil {
		return err
	}
	defer a.Close()
	for range childRuns {
		w, err := begin(ctx, a, childThreads, testPhases)
		if err != nil {
			return err
		}
		if _, err := writeLoad(w, childThreads, len(testPhases), childChunks, 500); err != nil {
			return err
		}
		if err := w.Finish(ctx, record.Complete, ""); err != nil {
			return err
		}
	}
	return a.Close()
}

// writeEndlessly prints "committed" once its first chunks are in the file, and keeps
// writing until it is killed.
func writeEndlessly(ctx context.Context, path string) error {
	a, err := Open(ctx, path)
	if err != nil {
		return err
	}
	w, err := begin(ctx, a, 1, testPhases)
	if err != nil {
		return err
	}
	if err := w.Started(time.Now(), ""); err != nil {
		return err
	}
	encoder, rng := sample.NewEncoder(), rand.New(rand.NewPCG(1, 1))
	said := false
	for i, at := int64(0), int64(0); ; i++ {
		samples := likely(rng, at, 100, 1e5)
		at = samples[99].End()
		if err := w.Chunk(sample.Header{First: i * 100, Count: 100}, encoder.Append(nil, samples)); err != nil {
			return err
		}
		if said {
			continue
		}
		var n int
		if err := a.reader.QueryRowContext(ctx, "select count(*) from chunks where run_id = ?", w.ID()).Scan(&n); err != nil {
			return err
		}
		if n >= 20 {
			fmt.Println("committed")
			said = true
		}
	}
}

// holdRun keeps a run in progress until its input ends.
func holdRun(ctx context.Context, path string) error {
	a, err := Open(ctx, path)
	if err != nil {
		return err
	}
	defer a.Close()
	w, err := begin(ctx, a, 1, testPhases)
	if err != nil {
		return err
	}
	fmt.Println("running")
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	if _, err := writeLoad(w, 1, len(testPhases), 2, 10); err != nil {
		return err
	}
	return w.Finish(ctx, record.Complete, "")
}

// holdBriefly exits without closing the archive or finishing its run.
func holdBriefly(ctx context.Context, path string) error {
	a, err := Open(ctx, path)
	if err != nil {
		return err
	}
	_, err = begin(ctx, a, 1, testPhases)
	return err
}

type child struct {
	*exec.Cmd
	out    *bufio.Reader
	in     io.Closer
	stderr strings.Builder
}

func startChild(t *testing.T, task, path string) *child {
	t.Helper()
	c := prepareChild(t, task, path)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	return c
}

func prepareChild(t *testing.T, task, path string) *child {
	t.Helper()
	c := &child{Cmd: exec.Command(os.Args[0])}
	c.Env = append(os.Environ(), "ARCHIVE_TEST_TASK="+task, "ARCHIVE_TEST_PATH="+path)
	c.Stderr = &c.stderr
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if c.in, err = c.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	c.out = bufio.NewReader(out)
	t.Cleanup(func() {
		if c.Process != nil && c.ProcessState == nil {
			c.Process.Kill()
			c.Wait()
		}
	})
	return c
}

// says waits until the child prints a line.
func (c *child) says(t *testing.T, want string) {
	t.Helper()
	line, err := c.out.ReadString('\n')
	if strings.TrimSpace(line) != want {
		c.Wait()
		t.Fatalf("child says %q, want %q (%v): %s", line, want, err, c.stderr.String())
	}
}

func (c *child) wait(t *testing.T) {
	t.Helper()
	if err := c.Wait(); err != nil {
		t.Errorf("child: %v: %s", err, c.stderr.String())
	}
}

func TestSeveralProcessesWriteOneArchive(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	path := filepath.Join(t.TempDir(), "test.db")
	var children []*child
	for range 3 { // they race to create the archive
		children = append(children, startChild(t, "runs", path))
	}
	for _, c := range children {
		c.wait(t)
	}
	a := openAt(t, path)
	runs, err := a.Runs(t.Context())
	if err != nil || len(runs) != 3*childRuns {
		t.Fatalf("%d runs, %v", len(runs), err)
	}
	for _, run := range runs {
		if run.State != record.Complete {
			t.Errorf("run %d is %s: %s", run.ID, run.State, run.Error)
		}
		if got, want := checkSums(t, a, run.ID), int64(childThreads*len(testPhases)*childChunks*500); got != want {
			t.Errorf("run %d has %d samples, want %d", run.ID, got, want)
		}
	}
	sound(t, a)
}

func TestKilledRunIsInterrupted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "test.db")
	c := startChild(t, "endless", path)
	c.says(t, "committed")
	if err := c.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	c.Wait()
	// A read shows the run as interrupted without modifying the file.
	before := files(t, path)
	archive, err := OpenReadOnly(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	run, err := archive.Run(t.Context(), 1)
	if err != nil || run.State != record.Interrupted || run.Error != orphaned {
		t.Errorf("run is %s: %s (%v)", run.State, run.Error, err)
	}
	if state := one[string](t, archive, "select state from runs"); state != "running" {
		t.Errorf("SQL shows the run as %s", state)
	}
	sound(t, archive)
	closeNow(t, archive)
	if diff := cmp.Diff(before, files(t, path)); diff != "" {
		t.Error("reading changed the files:", diff)
	}

	a := openAt(t, path)
	if diff := cmp.Diff(Changes{From: Schema, Settled: []int64{1}}, a.Changes()); diff != "" {
		t.Error(diff)
	}
	run, err = a.Run(t.Context(), 1)
	if err != nil || run.State != record.Interrupted || run.Error != orphaned || run.EndedAt.Before(run.StartedAt) {
		t.Errorf("run is %s: %s, ended %v (%v)", run.State, run.Error, run.EndedAt, err)
	}
	if state := one[string](t, a, "select state from runs"); state != "interrupted" {
		t.Errorf("SQL shows the run as %s", state)
	}
	if n := checkSums(t, a, 1); n < 2000 {
		t.Errorf("%d samples are left, want at least the 2000 that were committed", n)
	}
	sound(t, a)
}

func TestZombieAndAbandonedRunsAreInterrupted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "test.db")
	c := startChild(t, "idle", path)
	// After its output ends, the child is a zombie because it has not been waited for.
	if _, err := io.Copy(io.Discard, c.out); err != nil {
		t.Fatal(err)
	}
	for dead := false; !dead; {
		_, alive, err := processStart(t.Context(), c.Process.Pid)
		if err != nil {
			t.Fatal(err)
		}
		dead = !alive
	}
	a := openAt(t, path)
	if run, err := a.Run(t.Context(), 1); err != nil || run.State != record.Interrupted || !run.EndedAt.Equal(run.StartedAt) {
		t.Error(run, err)
	}
	c.wait(t)
	sound(t, a)
}

func TestRunOfLiveProcessIsLeftAlone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "test.db")
	c := startChild(t, "hold", path)
	c.says(t, "running")
	a := openAt(t, path)
	if run, err := a.Run(t.Context(), 1); err != nil || run.State != record.Running {
		t.Error(run.State, err)
	}
	c.in.Close()
	c.wait(t)
	if run, err := a.Run(t.Context(), 1); err != nil || run.State != record.Complete {
		t.Error(run.State, err)
	}
	sound(t, a)
}

// If the filesystem has no locks, a process in another container is invisible and is
// presumed dead. If that process is alive after all, its later writes must still count.
func TestRunPresumedDeadCanFinish(t *testing.T) {
	a := open(t)
	w, err := begin(t.Context(), a, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	// The process is presumed dead when a thread has recorded only part of a one-second interval.
	samples, encoder := likely(rand.New(rand.NewPCG(1, 2)), 0, 4000, 1e6), sample.NewEncoder()
	chunk := func(from, to int) error {
		return w.Chunk(sample.Header{First: int64(from), Count: to - from}, encoder.Append(nil, samples[from:to]))
	}
	if err := errors.Join(w.Started(time.Now(), ""), w.PhaseStarted(0, 0), chunk(0, 2500)); err != nil {
		t.Fatal(err)
	}
	for one[int64](t, a, "select count(*) from chunks") == 0 {
		time.Sleep(time.Millisecond)
	}
	err = a.commit(t.Context(), "hide the owner", func(tx *sql.Tx) error {
		_, err := tx.Exec("update runs set owner = json_set(owner, '$.boot', 'elsewhere')")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	b := openAt(t, a.Path())
	if run, err := b.Run(t.Context(), w.ID()); err != nil || run.State != record.Interrupted {
		t.Fatal(run.State, err)
	}
	if err := errors.Join(chunk(2500, 4000), w.PhaseEnded(0, time.Duration(samples[3999].End()), 4000, 0)); err != nil {
		t.Fatal(err)
	}
	if _, err := loadPhases(w, 1, 1, 3, 2, 2000); err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
		t.Fatal(err)
	}
	if run, err := b.Run(t.Context(), w.ID()); err != nil || run.State != record.Complete || run.Error != "" {
		t.Error(run.State, run.Error, err)
	}
	checkSums(t, b, w.ID())
	sound(t, b)
}

func TestSelfIsAlive(t *testing.T) {
	a := open(t)
	me, _, err := self(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change func(*owner)
		want   bool
	}{
		"self":          {func(*owner) {}, false},
		"other boot":    {func(o *owner) { o.Boot += "x" }, true},
		"other start":   {func(o *owner) { o.Started-- }, true},
		"no such pid":   {func(o *owner) { o.PID = 1 << 30 }, true},
		"other process": {func(o *owner) { o.PID = 1 }, true}, // PID 1 started much earlier
	} {
		t.Run(name, func(t *testing.T) {
			o := me
			c.change(&o)
			document, err := json.Marshal(o)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := a.gone(t.Context(), string(document)); err != nil || got != c.want {
				t.Error(got, err)
			}
		})
	}
}

func TestRunIsVisibleWhileItRuns(t *testing.T) {
	a := open(t)
	w, err := begin(t.Context(), a, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	b, err := OpenReadOnly(t.Context(), a.Path())
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if run, err := b.Run(t.Context(), w.ID()); err != nil || run.State != record.Running || !run.EndedAt.IsZero() {
		t.Error(run.State, err)
	}
	if err := w.Finish(t.Context(), record.Complete, ""); err == nil {
		t.Error("complete without its phases")
	}
}
