package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// pageSize is SQLite's page size.
const pageSize = 4096

// eventful archives runs that have rows in every table, with more than one page of rows in
// the large tables.
func eventful(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "whole.db")
	a := openAt(t, path)
	for range 3 {
		w, err := begin(t.Context(), a, 3, testPhases)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := writeLoad(w, 3, len(testPhases), 12, 40); err != nil {
			t.Fatal(err)
		}
		for i := range 40 {
			at := time.Duration(i) * time.Second
			errs := []error{
				w.Event(record.Event{At: at, Kind: "node-log", Node: fmt.Sprint("node-", i%3), Detail: strings.Repeat("said ", 20)}),
				w.NodeSecond(record.NodeSecond{Node: "node-1", Second: i, Seconds: 1, CPUSeconds: 0.5, RSSBytes: int64(i), ReadBytes: 1}),
				w.Verdict(record.Verdict{Phase: "create", Property: fmt.Sprintf("property-%02d", i), Result: record.Held, Checked: int64(i), Detail: strings.Repeat("held ", 20)}),
			}
			if err := errors.Join(errs...); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
			t.Fatal(err)
		}
	}
	closeNow(t, a)
	return path
}

// verified reports whether Verify finds a problem.
func verified(t *testing.T, path string) bool {
	t.Helper()
	a, err := OpenReadOnly(t.Context(), path)
	if err != nil {
		return true
	}
	defer a.Close()
	v, err := a.Verify(t.Context(), nil)
	if err != nil {
		t.Errorf("verify: %v", err)
	}
	return len(v.Problems) > 0
}

// reads lists the ways in which commands read an archive.
var reads = []struct {
	name string
	read func(ctx context.Context, a *Archive) (any, error)
}{
	{"runs", func(ctx context.Context, a *Archive) (any, error) { return a.Lines(ctx) }},
	{"selected runs", func(ctx context.Context, a *Archive) (any, error) { return a.Lines(ctx, 1, 3) }},
	{"selection", func(ctx context.Context, a *Archive) (any, error) {
		var found []string
		err := a.Values(ctx, []string{"store", "op", "param.size"}, func(run int64, values []string) { found = append(found, fmt.Sprint(run, values)) })
		return found, err
	}},
	{"selection by run", func(ctx context.Context, a *Archive) (any, error) {
		var found []string
		err := a.Values(ctx, []string{"experiment"}, func(run int64, values []string) { found = append(found, fmt.Sprint(run, values)) })
		return found, err
	}},
	{"show", func(ctx context.Context, a *Archive) (any, error) { return a.Account(ctx, 2) }},
	{"runs as JSON", func(ctx context.Context, a *Archive) (any, error) { return a.Accounts(ctx) }},
	{"compared", func(ctx context.Context, a *Archive) (any, error) { return a.Compared(ctx) }},
	{"compared, selected", func(ctx context.Context, a *Archive) (any, error) { return a.Compared(ctx, 1, 2) }},
	{"figures", func(ctx context.Context, a *Archive) (any, error) { return a.Figures(ctx, true) }},
	{"figures, selected", func(ctx context.Context, a *Archive) (any, error) { return a.Figures(ctx, true, 1, 3) }},
	{"verified", func(ctx context.Context, a *Archive) (any, error) { return a.Verified(ctx) }},
	{"runs of an experiment", func(ctx context.Context, a *Archive) (any, error) { return a.RunsOf(ctx, 2) }},
	{"environment", func(ctx context.Context, a *Archive) (any, error) { return a.EnvironmentOf(ctx, 1) }},
	{"workloads", func(ctx context.Context, a *Archive) (any, error) { return a.Workloads(ctx) }},
	{"thread-seconds", func(ctx context.Context, a *Archive) (any, error) { return a.ThreadSeconds(ctx, 2) }},
	{"all samples", func(ctx context.Context, a *Archive) (any, error) {
		var n int
		err := a.Samples(ctx, 2, func(_ sample.Header, s []sample.Sample) error { n += len(s); return nil })
		return n, err
	}},
	{"sql samples", query("select run_id, phase, count(*), sum(latency_ns) from samples group by 1, 2")},
	{"sql samples of a phase", query("select thread, count(*), sum(latency_ns) from samples where run_id = 2 and phase = 'create' group by 1")},
	{"sql samples of a thread", query("select phase, count(*), sum(latency_ns) from samples where run_id = 2 and thread = 1 group by 1")},
}

func query(text string) func(ctx context.Context, a *Archive) (any, error) {
	return func(ctx context.Context, a *Archive) (any, error) {
		rows, err := a.Query(ctx, text)
		if err != nil {
			return nil, err
		}
		defer rows.Close()
		var lines []string
		for rows.Next() {
			var values [4]any
			names, err := rows.Columns()
			if err != nil {
				return nil, err
			}
			fields := []any{&values[0], &values[1], &values[2], &values[3]}
			if err := rows.Scan(fields[:len(names)]...); err != nil {
				return nil, err
			}
			lines = append(lines, fmt.Sprint(values))
		}
		return lines, rows.Err()
	}
}

// readAll returns the JSON result or the error of each read. If `told` is not nil, the
// reads skip corrupt runs.
func readAll(t *testing.T, path string, told func(Problem)) (map[string]string, map[string]error) {
	t.Helper()
	said, errs := map[string]string{}, map[string]error{}
	a, err := OpenReadOnly(t.Context(), path)
	if err != nil {
		for _, r := range reads {
			errs[r.name] = err
		}
		return said, errs
	}
	defer a.Close()
	a.OnDamage(told)
	for _, r := range reads {
		value, err := r.read(t.Context(), a)
		if err != nil {
			errs[r.name] = err
			continue
		}
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatal(r.name, err)
		}
		said[r.name] = string(text)
	}
	return said, errs
}

// damages lists the ways of corrupting a page.
var damages = []struct {
	name  string
	value bool // the corruption may change only a value, which no cross-check can detect
	to    func(rng *rand.Rand, page []byte, all []byte)
}{
	{"zeros", false, func(_ *rand.Rand, page, _ []byte) { clear(page) }},
	{"ones", false, func(_ *rand.Rand, page, _ []byte) {
		for i := range page {
			page[i] = 0xff
		}
	}},
	{"chance", false, func(rng *rand.Rand, page, _ []byte) {
		for i := range page {
			page[i] = byte(rng.Uint32())
		}
	}},
	{"another page", false, func(rng *rand.Rand, page, all []byte) {
		copy(page, all[pageSize*(1+rng.IntN(len(all)/pageSize-1)):][:pageSize])
	}},
	{"half of the cells", false, func(_ *rand.Rand, page, _ []byte) { // in a leaf or interior page
		cells := int(page[3])<<8 | int(page[4])
		page[3], page[4] = byte(cells/2>>8), byte(cells/2)
	}},
	{"second half", false, func(_ *rand.Rand, page, _ []byte) { clear(page[len(page)/2:]) }},
	{"a sector", true, func(rng *rand.Rand, page, _ []byte) {
		at := 512 * rng.IntN(len(page)/512)
		clear(page[at : at+512])
	}},
	{"a bit", true, func(rng *rand.Rand, page, _ []byte) { page[rng.IntN(len(page))] ^= 1 << rng.IntN(8) }},
}

// TestRandomCorruption corrupts copies of an archive at random. Each read must return the
// original result or report corruption. If the corruption turned a valid value into
// another valid value, Verify must detect the change.
func TestRandomCorruption(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	path := fewRows(t, 2, testPhases...)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want, errs := readAll(t, path, nil)
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	copied := filepath.Join(t.TempDir(), "copy.db")
	rng := rand.New(rand.NewPCG(7, 8))
	for n := range 200 {
		data := append([]byte(nil), whole...)
		what := ""
		switch n % 4 {
		case 0, 1:
			for range 1 + rng.IntN(8) {
				at := rng.IntN(len(data))
				data[at] = byte(rng.Uint32())
				what += fmt.Sprintf("byte %d, ", at)
			}
		case 2:
			data = data[:rng.IntN(len(data))]
			what = fmt.Sprintf("cut at %d", len(data))
		case 3:
			at := rng.IntN(len(data)/pageSize) * pageSize
			clear(data[at : at+pageSize])
			what = fmt.Sprintf("zeros at %d", at)
		}
		if err := os.WriteFile(copied, data, 0o600); err != nil {
			t.Fatal(err)
		}
		told := false
		got, errs := readAll(t, copied, func(Problem) { told = true })
		var silent []string
		for name, text := range got {
			if text != want[name] && !told && name != "workloads" { // a workload's source cannot be cross-checked
				silent = append(silent, name)
			}
		}
		for name, err := range errs {
			if !errors.Is(err, ErrArchive) {
				t.Errorf("copy %d (%s): %s: %v is no error of the archive", n, what, name, err)
			}
		}
		if len(silent) > 0 && !verified(t, copied) {
			t.Errorf("copy %d (%s): %v differ, and nobody says so", n, what, silent)
		}
	}
}

// TestEveryCorruptPageIsDetected corrupts each page of an archive in turn. Each read must
// return the original result or report corruption. The only exception is a changed value,
// which Verify must detect instead.
func TestEveryCorruptPageIsDetected(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	path := eventful(t)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want, errs := readAll(t, path, nil)
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	damaged := filepath.Join(t.TempDir(), "damaged.db")
	rng := rand.New(rand.NewPCG(1, 2))
	bits, unseen := 0, 0
	for number := 0; number < len(whole)/pageSize; number++ {
		for i, d := range damages {
			if (number+i)%3 > 0 { // apply each kind of corruption to every third page
				continue
			}
			data := append([]byte(nil), whole...)
			page := data[number*pageSize:][:pageSize]
			if number == 0 {
				page = page[100:] // keep the file header intact
			}
			if number > 0 || d.name != "another page" {
				d.to(rng, page, whole)
			}
			if err := os.WriteFile(damaged, data, 0o600); err != nil {
				t.Fatal(err)
			}
			got, errs := readAll(t, damaged, nil)
			for name, err := range errs {
				if !errors.Is(err, ErrArchive) {
					t.Errorf("page %d, %s: %s: %v is no error of the archive", number+1, d.name, name, err)
				}
			}
			for name, text := range got {
				if text != want[name] && !d.value {
					t.Errorf("page %d, %s: %s differs, and nothing was said", number+1, d.name, name)
				}
			}
			if d.name == "a bit" {
				bits++
			}
			if len(errs) > 0 && number%2 == 0 || d.name == "a bit" {
				found := verified(t, damaged)
				if len(errs) > 0 && !found {
					t.Errorf("page %d, %s: Verify found nothing, and reads did: %v", number+1, d.name, errs)
				}
				if !found {
					unseen++
				}
			}
		}
	}
	t.Logf("of %d flipped bits Verify does not see %d: they are in free space, or in what no seal covers", bits, unseen)
}

func TestATableIsCheckedAgainAfterAWrite(t *testing.T) {
	path := eventful(t)
	other, err := connect(path, "mode=rw", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	write := func(statements string) {
		t.Helper()
		if _, err := other.Exec(statements); err != nil {
			t.Fatal(err)
		}
	}
	write("create index mine on events (kind)")
	a, err := OpenReadOnly(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if _, err := a.Events(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	write(`pragma writable_schema = on;
		update sqlite_schema set sql = 'create index mine on events (node)' where name = 'mine';
		pragma schema_version = 9999`)
	for range 2 { // a failed check must not be remembered as a pass
		if _, err := a.Events(t.Context(), 1); !errors.Is(err, ErrDamaged) {
			t.Errorf("an index that contradicts its table gives %v", err)
		}
	}
}
