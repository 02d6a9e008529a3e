package imported

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestRestore(t *testing.T) {
	type row struct {
		experiment, hour int64
		store, value     string
	}
	for name, c := range map[string]struct {
		rows []row
		want string
	}{
		"an upgrade":                {[]row{{1, 0, "a", ""}, {1, 0, "a", "lz4"}, {2, 24, "a", "None"}}, "None,lz4,None"},
		"empty after none":          {[]row{{1, 0, "a", "none"}, {2, 24, "a", ""}}, "none,"},
		"older rows imported later": {[]row{{1, 24, "a", "none"}, {2, 0, "a", ""}}, "none,"},
		"empty before and after":    {[]row{{1, 0, "a", ""}, {2, 24, "a", "none"}, {3, 48, "a", ""}}, ",none,"},
		"never none":                {[]row{{1, 0, "a", ""}, {2, 24, "a", "lz4"}}, ",lz4"},
		"another store":             {[]row{{1, 0, "a", ""}, {2, 24, "b", "none"}}, ",none"},
		"both in one import":        {[]row{{1, 0, "a", ""}, {2, 24, "a", ""}, {2, 48, "a", "none"}}, ",,none"},
		"a table for each value":    {[]row{{1, 0, "a", ""}, {2, 0, "a", "none"}}, ",none"},
	} {
		var runs []record.Run
		var described []NoneRun
		for i, row := range c.rows {
			r := record.Run{ID: int64(i + 1), Experiment: row.experiment, Store: row.store, StartedAt: time.Unix(3600*row.hour, 0)}
			if row.value != "" {
				r.Labels = map[string]string{"zip": row.value}
			}
			runs = append(runs, r)
			described = append(described, NoneRunOf(&r, NoneImport{Keys: []string{"label.zip"}, At: time.Unix(row.experiment, 0)}))
		}
		FindNones(described).Restore(runs)
		var got []string
		for _, r := range runs {
			got = append(got, r.Labels["zip"])
		}
		if strings.Join(got, ",") != c.want {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}
