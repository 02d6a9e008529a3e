package archive

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestCorruptRunIsSkipped checks that, with OnDamage set, reads return the other runs as
// if the corrupt one did not exist.
func TestCorruptRunIsSkipped(t *testing.T) {
	testenv.WithoutRace(t)
	db, path, restore := changing(t, eventful(t))
	ctx := t.Context()
	for _, change := range []string{
		"update runs set started_at = 'yesterday' where id = 2",
		"update runs set params = '[1]' where id = 2",
		"update runs set setup = '{' where id = 2",
		"update runs set state = 'running', owner = '[' where id = 2",
		"update summaries set ops = ops + 1 where run_id = 2",
		"delete from phases where run_id = 2 and phase = 1",
	} {
		restore()
		if _, err := db.Exec(unruly + change); err != nil {
			t.Fatal(err)
		}
		strict := openReadOnly(t, path)
		_, errLines := strict.Lines(ctx)
		_, errFigures := strict.Figures(ctx, true)
		_, errCompared := strict.Compared(ctx)
		if err := errors.Join(errLines, errFigures, errCompared); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: no warning and no error: %v", change, err)
		}
		closeNow(t, strict)

		a := openReadOnly(t, path)
		var told []int64
		a.OnDamage(func(p Problem) { told = append(told, p.RunID) })
		var selected []int64
		err := a.Values(ctx, []string{"state", "op"}, func(run int64, _ []string) { selected = append(selected, run) })
		if err != nil || !slices.Contains(selected, 1) || !slices.Contains(selected, 3) {
			t.Errorf("%s: selected %v, %v", change, selected, err)
		}
		lines, err := a.Lines(ctx)
		if err != nil || len(lines) < 2 {
			t.Errorf("%s: %d lines, %v", change, len(lines), err)
		}
		if figures, err := a.Figures(ctx, true, 1, 2, 3); err != nil || len(figures) < 8 {
			t.Errorf("%s: %d figures, %v", change, len(figures), err)
		}
		if runs, err := a.Compared(ctx); err != nil || len(runs) < 2 {
			t.Errorf("%s: %d compared, %v", change, len(runs), err)
		}
		if accounts, err := a.Accounts(ctx); err != nil || len(accounts) != 2 {
			t.Errorf("%s: %d accounts, %v", change, len(accounts), err)
		}
		if !slices.Equal(told, []int64{2}) {
			t.Errorf("%s: told of %v", change, told)
		}
		if _, err := a.Account(ctx, 2); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: the corrupt run itself: %v", change, err)
		}
		closeNow(t, a)
	}
}

func TestCorruptRunsAreFoundByBisection(t *testing.T) {
	ids := make([]int64, 1000)
	for i := range ids {
		ids[i] = int64(i + 1)
	}
	bad := []int64{1, 500, 501, 1000}
	tries := 100
	found, ok := findCorrupt(ids, func(ids ...int64) error {
		if slices.ContainsFunc(bad, func(id int64) bool { return slices.Contains(ids, id) }) {
			return archiveErrorf(ErrDamaged, "one of %d", len(ids))
		}
		return nil
	}, &tries)
	if fmt.Sprint(found) != "[run 1: one of 1 run 500: one of 1 run 501: one of 1 run 1000: one of 1]" || !ok {
		t.Error(found, ok, tries)
	}
	if _, ok := findCorrupt(ids, func(...int64) error { return archiveErrorf(ErrDamaged, "all") }, &tries); ok {
		t.Error("it goes on for ever")
	}
}
