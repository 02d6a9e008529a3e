package exchange_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// importNight imports a table into an archive, directly or through a merge, and returns the number of new runs.
// Each row is DAY:VALUE. The prefix "old" stores the values as given and records no spelling, as earlier releases did.
func importNight(t *testing.T, central *archive.Archive, rows string, merges bool) int {
	t.Helper()
	var options []string
	rows, isOld := strings.CutPrefix(rows, "old ")
	if isOld {
		options = []string{"param.r>text"}
	}
	text := "store,op,rps,started_at,param.r\n"
	for row := range strings.FieldsSeq(rows) {
		day, value, _ := strings.Cut(row, ":")
		text += fmt.Sprintf("s,get,5,2026-03-0%s,%s\n", day, value)
	}
	into := central
	if merges {
		into = opened(t)
	}
	im := exchange.NewImporter(shipped)
	err := into.Names(t.Context(), im.Archived)
	if err != nil {
		t.Fatal(err)
	}
	runs, _, err := readTable(im, text, options...)
	if err != nil {
		t.Fatal(err)
	}
	added := imported(t, into, runs)
	if !merges {
		return added
	}
	merged, err := central.Merge(t.Context(), into, archive.MergeOptions{}, func(int, int) {})
	if err != nil || len(merged.LeftOut) > 0 || merged.Experiments != min(merged.Runs, 1) {
		t.Fatalf("merge %s: %+v, %v", rows, merged, err)
	}
	return merged.Runs
}

// A merge gives the same series as a direct import, and repeating either adds nothing.
func TestNightlyImportsKeepTheirSeries(t *testing.T) {
	testenv.Slow(t)
	for name, c := range map[string]struct{ nights, want string }{
		"began with 0.11.0":       {"old 1:0.50; 2:0.50", "0.50 0.50"},
		"began with 0.12.0":       {"old 1:0.5; 2:0.50", "0.5 0.5"},
		"split by 0.12.0":         {"old 1:0.50; old 2:0.5; 3:0.50", "0.50 0.50 0.50"},
		"history arrives later":   {"2:1e3; old 1:1e3", "1e3 1e3"},
		"growing table":           {"old 1:0.50; 1:0.50 2:0.50", "0.50 0.50"},
		"releases in one file":    {"1:3.10 2:3.1; 3:3.10; 4:3.1", "3.10 3.1 3.10 3.1"},
		"releases in an old file": {"old 1:3.10 2:3.1; 3:3.10", "3.10 3.1 3.10"},
		"releases in two files":   {"old 1:3.1; old 2:3.10; 3:3.10", "3.1 3.10 3.10"},
		"an older release later":  {"old 1:3.10; 2:3.1", "3.10 3.1"},
		"equal results":           {"1:3.10 1:3.1", "3.10 3.1"},
		"table gains a release":   {"1:3.10; 1:3.10 2:3.1 2:3.10", "3.10 3.1 3.10"},
	} {
		for _, merges := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", merged ", merges), func(t *testing.T) {
				central := opened(t)
				nights := strings.Split(c.nights, "; ")
				for _, rows := range nights {
					importNight(t, central, rows, merges)
				}
				again := importNight(t, central, nights[len(nights)-1], merges)
				var selected, read []string
				err := central.Values(t.Context(), []string{"param.r"}, func(_ int64, values []string) { selected = append(selected, values[0]) })
				if err != nil {
					t.Fatal(err)
				}
				runs, err := central.Compared(t.Context())
				for _, r := range runs {
					read = append(read, r.Params["r"])
				}
				if err != nil || again != 0 || strings.Join(read, " ") != c.want || !slices.Equal(selected, read) {
					t.Errorf("compared %q, selected %q, %d added again, %v; want %s", read, selected, again, err, c.want)
				}
			})
		}
	}
}
