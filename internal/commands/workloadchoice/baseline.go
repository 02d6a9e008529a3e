package workloadchoice

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

// Baseline returns the side that should come first in a comparison by an option, a variable or a label. It returns ""
// if that side comes first already.
func Baseline(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result) (string, error) {
	if len(q.By) != 1 || q.Versus != "" || len(r.Differences) == 0 {
		return "", nil
	}
	key := q.By[0]
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(key, prefix) }
	if !slices.ContainsFunc([]string{selection.OptionPrefix, selection.EnvPrefix, selection.LabelPrefix}, hasPrefix) {
		return "", nil
	}
	used := r.Differences[0].Summarize().Differences
	if used == nil {
		return "", nil
	}
	name, err := firstValue(ctx, from, used.Workload.Runs, key)
	if err != nil {
		return "", err
	}
	isNamed := func(s *comparison.Side) bool { return s.Name == name }
	lacks := func(d *comparison.Differences) bool { return !slices.ContainsFunc(d.Sides, isNamed) }
	if isNamed(r.Differences[0].Sides[0]) && isNamed(used.Sides[0]) || slices.ContainsFunc(r.Differences, lacks) {
		return "", nil
	}
	return name, nil
}

// firstValue returns the default of a key, which is its value in a command that does not set it, or else the first
// value of the earliest command. The order of a sweep's runs is shuffled, so only its command has that value.
func firstValue(ctx context.Context, from *archive.Archive, runs []*comparison.Run, key string) (string, error) {
	_, name, _ := strings.Cut(key, ".")
	assignment := regexp.MustCompile(`[ .='"]` + regexp.QuoteMeta(name) + `=([^,\s'"]*)`)
	runs = slices.SortedFunc(slices.Values(runs), func(a, b *comparison.Run) int { return a.StartedAt.Compare(b.StartedAt) })
	var values []string
	seen := map[int64]bool{}
	for _, run := range runs {
		if seen[run.Experiment] {
			continue
		}
		seen[run.Experiment] = true
		e, err := from.Experiment(ctx, run.Experiment)
		if err != nil {
			return "", err
		}
		typed := assignment.FindStringSubmatch(e.Command)
		value := cmp.Or(run.Value(key), "none")
		differs := func(other *comparison.Run) bool {
			return other.Experiment == e.ID && other.Value(key) != run.Value(key)
		}
		sweeps := slices.ContainsFunc(runs, differs)
		switch {
		case !sweeps && typed == nil:
			return value, nil
		case !sweeps:
			values = append(values, value)
		case typed != nil:
			values = append(values, selection.NormalName([]string{key}, typed[1]))
		}
	}
	return cmp.Or(values...), nil
}

// OmitUnused removes the runs that a conclusion leaves out from its tables of differences.
func OmitUnused(r *results.Result) {
	for i, d := range r.Differences {
		s := d.Summarize() // that of a gate uses all runs
		if s.Differences != nil && len(s.Differences.Workload.Runs) < len(d.Workload.Runs) {
			r.Differences[i] = s.Differences
		}
	}
}
