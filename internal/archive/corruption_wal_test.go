package archive

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestCorruptWALIsReported changes a byte in a write-ahead log that holds committed runs.
// SQLite silently ignores everything after that byte.
func TestCorruptWALIsReported(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	path := filepath.Join(t.TempDir(), "a.db")
	a := openAt(t, path)
	for range 3 {
		finished(t, a, 1, 1, 20)
	}
	files := map[string][]byte{}
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(path + suffix)
		if err != nil {
			t.Fatal(err)
		}
		files[suffix] = data
	}
	if found, err := readLog(path); err != nil || found != (logDamage{}) {
		t.Errorf("of a whole log it says %q, %v", found, err)
	}
	copied := filepath.Join(t.TempDir(), "b.db")
	damage := func(at, bit int) {
		t.Helper()
		log := append([]byte(nil), files["-wal"]...)
		log[at] ^= 1 << bit
		if err := remove(copied); err != nil {
			t.Fatal(err)
		}
		for suffix, data := range map[string][]byte{"": files[""], "-wal": log} {
			if err := os.WriteFile(copied+suffix, data, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	rng := rand.New(rand.NewPCG(5, 6))
	lost, size := 0, len(files["-wal"])
	for range 40 {
		at := rng.IntN(size)
		damage(at, rng.IntN(8))
		v := verification(t, copied)
		if len(v.Problems)+len(v.Notes) == 0 {
			t.Errorf("byte %d of %d is another, and %d runs are whole", at, size, v.Runs)
		}
		if v.Runs < 3 {
			lost++
		}
		if archive, err := OpenReadOnly(t.Context(), copied); err == nil {
			if v.Runs < 2 && archive.Lost() == "" {
				t.Errorf("byte %d of %d: who reads %d runs says nothing", at, size, v.Runs)
			}
			closeNow(t, archive)
		}
	}
	if lost == 0 {
		t.Error("nothing was lost in any log")
	}
	// The next writer must report the loss, because it discards the log.
	damage(size/2, 0)
	b := openAt(t, copied)
	if b.Lost() == "" {
		t.Error("who writes to it says nothing")
	}
}
