package archive

import (
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// OnDamage makes reads of several runs skip corrupt runs instead of failing. The callback
// is called once for each skipped run, and must not call the archive's methods.
func (a *Archive) OnDamage(tell func(Problem)) { a.onDamage = tell }

// LeftOut returns the corrupt runs that have been skipped so far.
func (a *Archive) LeftOut() []int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.left
}

// readIntact calls `read` for the given runs, or for all runs. If an OnDamage callback is
// set and only some runs are corrupt, readIntact reports the corrupt runs and skips them in
// this read and all later reads.
func readIntact[T any](ctx context.Context, a *Archive, ids []int64, read func(ctx context.Context, ids ...int64) (T, error)) (T, error) {
	usable, err := a.usable(ctx, ids)
	if err != nil {
		return *new(T), err
	}
	found, err := read(ctx, usable...)
	if a.onDamage == nil || !errors.Is(err, ErrDamaged) || len(ids) == 1 {
		return found, err
	}
	rest, apart := a.leaveOut(ctx, usable, func(ids ...int64) error { _, err := read(ctx, ids...); return err })
	if !apart {
		return found, err
	}
	return read(ctx, rest...)
}

// usable removes the known corrupt runs from ids. An empty list means all runs. If no run
// would remain, usable returns ids unchanged.
func (a *Archive) usable(ctx context.Context, ids []int64) ([]int64, error) {
	left := a.LeftOut()
	if len(left) == 0 || len(ids) == 1 {
		return ids, nil
	}
	if len(ids) == 0 {
		var err error
		if ids, err = a.numbers(ctx); err != nil {
			return nil, explain(a.path, "read runs", err)
		}
	}
	rest := moreslices.Filter(ids, func(id int64) bool { return !slices.Contains(left, id) })
	if len(rest) == 0 {
		return ids, nil
	}
	return rest, nil
}

// leaveOut finds and reports the runs for which `read` fails, and returns the other runs.
// An empty list of ids means all runs. `apart` is false if the failure cannot be isolated
// to some of the runs.
func (a *Archive) leaveOut(ctx context.Context, ids []int64, read func(ids ...int64) error) (rest []int64, apart bool) {
	if len(ids) == 0 {
		var err error
		if ids, err = a.numbers(ctx); err != nil {
			return nil, false
		}
	}
	const nobody = 0 // no run has this id, so a failure is not specific to any run
	if read(nobody) != nil {
		return nil, false
	}
	tries := 500
	damaged, ok := findCorrupt(ids, read, &tries)
	if !ok || len(damaged) == 0 || len(damaged) == len(ids) {
		return nil, false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, p := range damaged {
		ids = moreslices.Filter(ids, func(id int64) bool { return id != p.RunID })
		if !slices.Contains(a.left, p.RunID) {
			a.left = append(slices.Clip(a.left), p.RunID)
			a.onDamage(p)
		}
	}
	return ids, true
}

// findCorrupt finds the corrupt runs by bisection, since usually only one run is corrupt. It
// gives up when the attempts in *tries are used up, or when `read` fails for a reason
// other than corruption.
func findCorrupt(ids []int64, read func(ids ...int64) error, tries *int) (damaged []Problem, ok bool) {
	*tries--
	if *tries < 0 {
		return nil, false
	}
	err := read(ids...)
	switch {
	case err == nil:
		return nil, true
	case !errors.Is(err, ErrDamaged):
		return nil, false
	case len(ids) == 1:
		return []Problem{{RunID: ids[0], Text: reason(err)}}, true
	}
	for _, half := range [][]int64{ids[:len(ids)/2], ids[len(ids)/2:]} {
		found, ok := findCorrupt(half, read, tries)
		if !ok {
			return nil, false
		}
		damaged = append(damaged, found...)
	}
	return damaged, true
}

// numbers returns the ids of all runs in ascending order, including ids that appear only
// in the table or only in its index.
func (a *Archive) numbers(ctx context.Context) (ids []int64, err error) {
	var errs []error
	for _, from := range []string{"not indexed", "indexed by runs_experiment"} {
		found, err := readIDs(ctx, a.reader, "select id from main.runs "+from)
		ids = append(ids, found...)
		errs = append(errs, err)
	}
	slices.Sort(ids)
	return slices.Compact(ids), errors.Join(errs...)
}
