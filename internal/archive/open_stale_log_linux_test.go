package archive

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// snapshot holds an archive's files at one time.
type snapshot struct {
	name             string
	file, log, index []byte
	checkpointed     []byte   // the file after a checkpoint
	runs             []string // the UIDs of the complete runs
}

func bytesOf(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	testenv.Must(t, err)
	return data
}

func completeRuns(t *testing.T, a *Archive) []string {
	t.Helper()
	uids, err := readTexts(t.Context(), a.reader, "select uid from runs where state = 'complete' order by uid")
	testenv.Must(t, err)
	return uids
}

// placeFiles writes an archive's files, by suffix, to a new directory.
func placeFiles(t *testing.T, contents map[string][]byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "a.db")
	for suffix, data := range contents {
		testenv.Must(t, os.WriteFile(path+suffix, data, 0o600))
	}
	return path
}

// history records and removes runs, and returns the snapshots and the removed runs.
func history(t *testing.T, rng *rand.Rand) (snapshots []snapshot, removed []string) {
	t.Helper()
	a := open(t)
	take := func(name string) {
		s := snapshot{name: fmt.Sprint(len(snapshots), " ", name), runs: completeRuns(t, a)}
		s.file = bytesOf(t, a.path)
		s.log = bytesOf(t, a.path+"-wal")
		s.index = bytesOf(t, a.path+"-shm")
		copied := placeFiles(t, map[string][]byte{"": s.file, "-wal": s.log})
		execute(t, copied, "pragma wal_checkpoint(truncate)")
		s.checkpointed = bytesOf(t, copied)
		snapshots = append(snapshots, s)
		if rng.IntN(3) > 0 {
			_, err := a.writer.Exec("pragma wal_checkpoint(truncate)")
			testenv.Must(t, err)
		}
	}
	for i := range 4 {
		w, err := begin(t.Context(), a, 1, testPhases)
		testenv.Must(t, err)
		take("running")
		_, err = writeLoad(w, 1, len(testPhases), 1+rng.IntN(3), 10+rng.IntN(500))
		testenv.Must(t, errors.Join(err, w.Finish(t.Context(), record.Complete, "")))
		take("finished")
		if i == 2 {
			experiment := 1 + rng.Int64N(3)
			removed = append(removed, one[string](t, a, "select uid from runs where experiment = ?", experiment))
			testenv.Must(t, removeExperiments(t.Context(), a, experiment))
			take("removed")
		}
	}
	closeNow(t, a)
	return snapshots, removed
}

// intactRuns lets SQLite apply any log to a copy, and returns the result's complete runs if it is intact.
func intactRuns(t *testing.T, contents map[string][]byte) (uids []string, intact bool) {
	t.Helper()
	path := placeFiles(t, contents)
	db, err := connect(path, "mode=rw", 1)
	testenv.Must(t, err)
	_, _ = db.Exec("pragma wal_checkpoint(truncate)") // it fails if the result is corrupt
	testenv.Must(t, db.Close())
	if hasLog(path) || len(verification(t, path).Problems) > 0 {
		return nil, false
	}
	a := openReadOnly(t, path)
	defer closeNow(t, a)
	return completeRuns(t, a), true
}

// openOrRepair opens an archive as a user would. If it is refused, the files must be unchanged.
func openOrRepair(t *testing.T, contents map[string][]byte) (uids []string, refused bool) {
	t.Helper()
	path := placeFiles(t, contents)
	a, err := Open(t.Context(), path)
	refused = errors.Is(err, ErrStaleLog)
	if refused {
		_, readErr := OpenReadOnly(t.Context(), path)
		if checkErr := CheckWritable(t.Context(), path); !errors.Is(readErr, ErrStaleLog) || !errors.Is(checkErr, ErrStaleLog) {
			t.Fatalf("reading gives %v, and CheckWritable %v", readErr, checkErr)
		}
		done, repairErr := Repair(t.Context(), path, nil)
		testenv.Must(t, repairErr)
		for suffix, data := range contents {
			if suffix != "-shm" && !slices.Equal(data, bytesOf(t, done.Kept+suffix)) {
				t.Errorf("the file with the suffix %q was changed", suffix)
			}
		}
		a, err = Open(t.Context(), path)
	}
	testenv.Must(t, err)
	uids = completeRuns(t, a)
	finished(t, a, 1, 1, 10)
	closeNow(t, a)
	if v := verification(t, path); len(v.Problems) > 0 {
		t.Errorf("the archive is corrupt: %v", v.Problems)
	}
	return uids, refused
}

func TestNoLogLosesARun(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	rng := rand.New(rand.NewPCG(17, 4))
	ours, removed := history(t, rng)
	theirs, _ := history(t, rng)
	outcomes := map[bool]int{}
	for i := range atLength(24, 400) {
		from, whose := ours, "its own"
		if i%4 == 0 {
			from, whose = theirs, "another's"
		}
		file, log := ours[rng.IntN(len(ours))], from[rng.IntN(len(from))]
		t.Run(fmt.Sprintf("file %s, %s log %s", file.name, whose, log.name), func(t *testing.T) {
			contents := map[string][]byte{"": file.checkpointed, "-wal": log.log}
			if rng.IntN(2) == 0 {
				contents["-shm"] = from[rng.IntN(len(from))].index
			}
			want, _ := intactRuns(t, contents)
			for _, uid := range file.runs {
				if !slices.Contains(removed, uid) || whose != "its own" {
					want = append(want, uid)
				}
			}
			got, refused := openOrRepair(t, contents)
			outcomes[refused]++
			for _, uid := range want {
				if !slices.Contains(got, uid) {
					t.Errorf("run %s is lost (refused: %t)", uid, refused)
				}
			}
		})
	}
	if outcomes[true] == 0 || outcomes[false] == 0 {
		t.Errorf("the pairs by refusal are %v", outcomes)
	}
}

// torn returns a file that a checkpoint has partly written. A kill leaves the first pages, and a power loss any.
func torn(rng *rand.Rand, before, after []byte) []byte {
	file := slices.Clone(before)
	end := rng.IntN(len(after) + 1)
	skips := rng.IntN(2) == 0
	for at := 0; at < end; at += pageSize {
		if skips && rng.IntN(2) == 0 {
			continue
		}
		file = append(file, make([]byte, max(0, at+pageSize-len(file)))...)
		copy(file[at:], after[at:at+pageSize])
	}
	return file
}

func TestTheRealLogIsReplayedAfterAnInterruptedCheckpoint(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	rng := rand.New(rand.NewPCG(17, 5))
	snapshots, _ := history(t, rng)
	old := ofSchema(t, 3)
	upgrade := snapshot{name: "upgraded", file: bytesOf(t, old)}
	holder := plainly(t, old) // keeps the log
	_, err := holder.Exec("pragma schema_version")
	testenv.Must(t, err)
	db, err := connect(old, "mode=rw&_txlock=immediate", 1)
	testenv.Must(t, err)
	_, err = db.Exec("pragma wal_autocheckpoint = 0")
	testenv.Must(t, errors.Join(err, migrate(t.Context(), old, db)))
	upgrade.log = bytesOf(t, old+"-wal")
	testenv.Must(t, errors.Join(db.Close(), holder.Close()))
	upgrade.checkpointed = bytesOf(t, old)
	upgrade.runs = completeRuns(t, openReadOnly(t, old))
	for _, s := range append(snapshots, upgrade) {
		t.Run(s.name, func(t *testing.T) {
			files := [][]byte{s.file, s.checkpointed}
			for range atLength(2, 30) {
				files = append(files, torn(rng, s.file, s.checkpointed))
			}
			for _, file := range files {
				a := openReadOnly(t, placeFiles(t, map[string][]byte{"": file, "-wal": s.log}))
				if diff := cmp.Diff(s.runs, completeRuns(t, a)); diff != "" {
					t.Error(diff)
				}
				closeNow(t, a)
			}
		})
	}
}

// stalePair returns a file with two runs, and the log of the time when the second was in progress.
func stalePair(t *testing.T) map[string][]byte {
	t.Helper()
	a := open(t)
	finished(t, a, 1, 1, 10)
	w, err := begin(t.Context(), a, 1, testPhases)
	testenv.Must(t, err)
	log := bytesOf(t, a.path+"-wal")
	_, err = writeLoad(w, 1, len(testPhases), 1, 10)
	testenv.Must(t, errors.Join(err, w.Finish(t.Context(), record.Complete, ""), a.Close()))
	return map[string][]byte{"": bytesOf(t, a.path), "-wal": log}
}

func TestAStaleLogIsRefusedAndRepaired(t *testing.T) {
	if uids, refused := openOrRepair(t, stalePair(t)); !refused || len(uids) != 2 {
		t.Errorf("refused: %t; the runs are %v", refused, uids)
	}
}

func TestNothingVouchesForAStaleLog(t *testing.T) {
	testenv.Slow(t)
	contents := stalePair(t)
	for name, arrange := range map[string]func(t *testing.T, path string) string{
		"a link": func(t *testing.T, path string) string {
			link := filepath.Join(t.TempDir(), "link.db")
			testenv.Must(t, os.Symlink(path, link))
			return link
		},
		"a reader": func(t *testing.T, path string) string {
			db, err := connect(path, "mode=ro", 1)
			testenv.Must(t, err)
			t.Cleanup(func() { db.Close() })
			testenv.Must(t, db.Ping())
			return path
		},
		"a writer of another archive": func(t *testing.T, path string) string {
			other := filepath.Join(filepath.Dir(path), "b.db")
			testenv.Must(t, os.WriteFile(other, contents[""], 0o600))
			openAt(t, other)
			return path
		},
	} {
		t.Run(name, func(t *testing.T) {
			path := arrange(t, placeFiles(t, contents))
			var openers errgroup.Group
			for range 3 {
				openers.Go(func() error {
					if _, err := Open(t.Context(), path); !errors.Is(err, ErrStaleLog) {
						return fmt.Errorf("open: %v", err) //nolint:errorlint // it may be nil
					}
					return nil
				})
			}
			testenv.Must(t, openers.Wait())
			done, err := Repair(t.Context(), path, nil)
			if err != nil || done.Runs != 2 || len(done.SetAside) > 0 {
				t.Errorf("%+v, %v", done, err)
			}
			sound(t, openAt(t, path))
		})
	}
}

func TestAStaleLogOnReadOnlyMediaIsRefused(t *testing.T) {
	directory := tmpfs(t, "size=8m")
	path := filepath.Join(directory, "a.db")
	contents := stalePair(t)
	contents["-shm"] = make([]byte, 32<<10)
	for suffix, data := range contents {
		testenv.Must(t, os.WriteFile(path+suffix, data, 0o600))
	}
	setReadOnly(t, directory)
	_, readErr := OpenReadOnly(t.Context(), path)
	_, repairErr := Repair(t.Context(), path, nil)
	if !errors.Is(readErr, ErrStaleLog) || !errors.Is(repairErr, ErrStaleLog) {
		t.Errorf("reading gives %v, and a repair %v", readErr, repairErr)
	}
}

func TestJournals(t *testing.T) {
	testenv.Slow(t)
	a := open(t)
	finished(t, a, 1, 1, 10)
	closeNow(t, a)
	db := plainly(t, a.path)
	db.SetMaxOpenConns(1)
	// The small cache makes SQLite write to the file before the commit.
	_, err := db.Exec(`pragma journal_mode = delete; pragma cache_size = 1;
		begin; delete from summaries; update runs set state = 'failed'; create table mine as select zeroblob(1000000)`)
	testenv.Must(t, err)
	killed := map[string][]byte{"": bytesOf(t, a.path), "-journal": bytesOf(t, a.path+"-journal")}
	_, err = db.Exec("rollback; pragma journal_mode = wal")
	testenv.Must(t, errors.Join(err, db.Close()))
	a = openAt(t, a.path)
	finished(t, a, 1, 1, 10)
	closeNow(t, a)
	stale := maps.Clone(killed)
	stale[""] = bytesOf(t, a.path)

	if uids, refused := openOrRepair(t, killed); refused || len(uids) != 1 {
		t.Errorf("the real journal was refused: %t; the runs are %v", refused, uids)
	}
	if uids, refused := openOrRepair(t, stale); !refused || len(uids) != 2 {
		t.Errorf("the stale journal was refused: %t; the runs are %v", refused, uids)
	}
	path := placeFiles(t, stale)
	before := files(t, path)
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	if _, err := Open(t.Context(), path); !errors.Is(err, ErrArchive) || !maps.Equal(before, files(t, path)) {
		t.Errorf("without a temporary directory: %v, and the files are %v", err, files(t, path))
	}
}

func TestOnlyALogWithoutAWriterIsChecked(t *testing.T) {
	a := open(t)
	finished(t, a, 1, 1, 10)
	reader := openReadOnly(t, a.path)
	if !isLocked(filepath.Dir(a.path), writerKey(a.path)) {
		t.Error("the writer holds no lock")
	}
	if !hasVisibleWriter(a.path) { // which also needs SQLite's locks to have survived the second open
		t.Error("the writer does not show in /proc")
	}
	closeNow(t, a)
	if hasLog(a.path) {
		t.Error("the writer left a log")
	}
	closeNow(t, reader)
	if hasWriter(a.path) {
		t.Error("a closed archive has a writer")
	}
}

func TestNoArchiveTakesTheNameOfASideFile(t *testing.T) {
	a := open(t)
	name := strings.Replace(a.path, "test.db", "other.db-wal", 1)
	_, openErr := Open(t.Context(), name)
	backupErr := a.Backup(t.Context(), name, true, func(int, int) {})
	if !errors.Is(openErr, ErrArchive) || !errors.Is(backupErr, ErrExists) || beside(name, "") {
		t.Errorf("open gives %v, and a backup %v", openErr, backupErr)
	}
}
