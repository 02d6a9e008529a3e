package syncdelay

import (
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func observeSync(t *testing.T, v *volume, path string, kind syncKind) work {
	t.Helper()
	f, err := os.Open(path)
	testenv.Must(t, err)
	defer f.Close()
	_, w := v.observe(int(f.Fd()), kind, func() { testenv.Must(t, f.Sync()) })
	return w
}

// A commit is needed exactly if a write grows the file or reaches a block for the first time, in
// whatever order the blocks are written.
func TestOnlyNewBlocksAndSizesNeedACommit(t *testing.T) {
	inMemory, err := os.MkdirTemp("/dev/shm", "benchctl-test-*")
	testenv.Must(t, err)
	defer os.RemoveAll(inMemory)
	for _, dir := range []string{t.TempDir(), inMemory} {
		for _, layout := range []string{"append", "fallocated", "sparse", "overwrite"} {
			f, err := pattern{layout: layout}.create(dir)
			testenv.Must(t, err)
			defer f.Close()
			var stat unix.Stat_t
			testenv.Must(t, unix.Fstat(int(f.Fd()), &stat))
			var v volume
			if w := observeSync(t, &v, f.Name(), syncKind{}); !w.metadata {
				t.Errorf("%s in %s: a new file needs no commit", layout, dir)
			}
			random := rand.New(rand.NewPCG(1, 2))
			written := map[int64]bool{}
			for range 80 { // leaves more extents than one request returns
				at := random.Int64N(96)*2*hardware.BlockSize + random.Int64N(hardware.BlockSize)
				_, err := f.WriteAt([]byte{1}, at)
				testenv.Must(t, err)
				block := at / int64(stat.Blksize) //nolint:unconvert // its type depends on the architecture
				want := work{data: true, metadata: at >= stat.Size || layout != "overwrite" && !written[block]}
				if got := observeSync(t, &v, f.Name(), syncKind{}); got != want {
					t.Errorf("%s in %s, at %d: got %+v, want %+v", layout, dir, at, got, want)
				}
				written[block] = true
				stat.Size = max(stat.Size, at+1)
			}
		}
	}
}

func TestAPreallocatedLogInMemoryCommitsEachNewBlock(t *testing.T) {
	f, err := os.CreateTemp("/dev/shm", "benchctl-test-*")
	testenv.Must(t, err)
	defer os.Remove(f.Name())
	defer f.Close()
	testenv.Must(t, unix.Fallocate(int(f.Fd()), 0, 0, 8*muchPreallocated))
	var stat unix.Statx_t
	testenv.Must(t, unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_BASIC_STATS, &stat))
	const recordSize = 1024
	var v volume
	for i := range uint32(searchEvery + syncsOfALog) {
		_, err := f.Write(make([]byte, recordSize))
		testenv.Must(t, err)
		want := work{data: true, metadata: i*recordSize%stat.Blksize == 0}
		if got := observeSync(t, &v, f.Name(), syncKind{}); got != want {
			t.Fatalf("record %d: got %+v, want %+v", i, got, want)
		}
	}
}

func TestWorkOfOtherChanges(t *testing.T) {
	dir := t.TempDir()
	f, err := pattern{layout: "overwrite"}.create(dir)
	testenv.Must(t, err)
	defer f.Close()
	overwrite := func() error {
		time.Sleep(25 * time.Millisecond) // longer than any kernel's tick
		_, err := f.WriteAt([]byte{1}, 0)
		return err
	}
	var v volume
	observeSync(t, &v, f.Name(), syncKind{})
	for _, step := range []struct {
		name          string
		change        func() error
		fsync, commit bool
	}{
		{"fdatasync after an overwrite", overwrite, false, false},
		{"fsync after an overwrite", overwrite, true, true},
		{"a second fsync", func() error { return nil }, true, false},
		{"emptied", func() error { return f.Truncate(0) }, false, true},
		{"extended", func() error { return f.Truncate(1 << 20) }, false, true},
		{"first block written again", overwrite, false, true},
	} {
		testenv.Must(t, step.change())
		if w := observeSync(t, &v, f.Name(), syncKind{timestamps: step.fsync}); w.metadata != step.commit {
			t.Errorf("%s: %+v", step.name, w)
		}
	}
	if w := observeSync(t, &v, dir, syncKind{}); w != (work{metadata: true}) {
		t.Errorf("a directory: %+v", w)
	}
}

// The supervisor is switched from another delay, as it is between slices.
func TestASyncTakesAsLongAsItsWrites(t *testing.T) {
	const creation = 3 // device writes, or 2 for an empty file
	delay := Delay{Disk: time.Millisecond}
	for p, writes := range map[pattern]time.Duration{
		{"overwrite", "fdatasync", 2300, 1}:  creation + records,
		{"overwrite", "O_DSYNC", 2300, 1}:    creation + records,
		{"append", "fdatasync", 100, 1}:      2 + 3*records,
		{"append", "O_SYNC", 100, 1}:         2 + 3*records,
		{"fallocated", "fdatasync", 2300, 1}: creation + records + 2*36,
		{"sparse", "O_DSYNC", 100, 1}:        creation + records + 2*2,
	} {
		t.Run(p.String(), func(t *testing.T) {
			s := start(t, Delay{Fixed: time.Hour})
			testenv.Must(t, s.SetDelay(delay))
			p.measure(t, t.TempDir(), s.Command()...)
			c, err := s.Counters()
			testenv.Must(t, err)
			// A reply is sent early, so the next sync may still find the device busy.
			slack := time.Duration(c.Timed) * handOver
			want := writes * hardware.DeviceWrite(delay.Disk)
			if c.Requested < want || c.Requested > want+slack || c.Took < c.Requested-slack {
				t.Errorf("%+v, want %v", c, want)
			}
		})
	}
}
