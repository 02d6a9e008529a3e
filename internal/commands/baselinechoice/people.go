package baselinechoice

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
	"github.com/benchctl/benchctl/internal/analysis/condition"
)

// ForPeople returns the result from the side that a reader expects: the first that the selection names, the first
// setup of an experiment file, or the first value of an option, a variable or a label. See [selection.Expansion.Named].
func (c Comparison) ForPeople(ctx context.Context, named map[string][]string) (*results.Result, error) {
	if terms := named[c.Query.By[0]]; len(terms) > 1 {
		return c.FromNamed(ctx, terms)
	}
	var names []string
	for _, d := range c.Result.Differences {
		name, err := c.expectedBaseline(ctx, cmp.Or(d.Summarize().Differences, d))
		if err != nil {
			return nil, err
		}
		if name != "" {
			names = append(names, name)
		}
	}
	return c.preferring(ctx, names...)
}

// expectedBaseline returns the name of a side, or "" if the sorted order is as good as any.
func (c Comparison) expectedBaseline(ctx context.Context, d *comparison.Differences) (string, error) {
	if areSetups(d.Sides) {
		first, err := c.firstSide(ctx, c.sidesOf(d, nil))
		return first.name, err
	}
	key := c.Query.By[0]
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(key, prefix) }
	if len(c.Query.By) > 1 || !slices.ContainsFunc([]string{selection.OptionPrefix, selection.EnvPrefix, selection.LabelPrefix}, hasPrefix) {
		return "", nil
	}
	return c.firstValue(ctx, d.Workload.Runs, key)
}

// areSetups reports whether each side is another named setup.
func areSetups(sides []*comparison.Side) bool {
	seen := map[string]bool{}
	for _, s := range sides {
		names := selection.ValuesOf(s.Members(), results.SetupKey)
		if len(names) != 1 || seen[names[0]] {
			return false
		}
		seen[names[0]] = true
	}
	return !seen[""]
}

// firstValue returns the default of a key, which is its value in a command that does not set it, or else the value
// that the earliest experiment lists first.
func (c Comparison) firstValue(ctx context.Context, runs []*comparison.Run, key string) (string, error) {
	_, name, _ := strings.Cut(key, ".")
	assignment := regexp.MustCompile(`[ .='"]` + regexp.QuoteMeta(name) + "=")
	var values []string
	for _, own := range byExperiment(runs) {
		e, err := c.From.Experiment(ctx, own[0].Experiment)
		if err != nil {
			return "", err
		}
		first, err := listedFirst(e, own)
		if err != nil {
			return "", err
		}
		value := cmp.Or(first.Value(key), "none")
		sweeps := selection.Varies(own, key)
		switch {
		case !sweeps && !assignment.MatchString(e.Command):
			return value, nil
		case !sweeps || first.Origin == nil: // the rows of an import may be in a shuffled order
			values = append(values, value)
		}
	}
	return cmp.Or(values...), nil
}

// Order returns, for each setting of some workloads, the values with which an answer without asked sides begins:
// those that the selection names, or else the one that ForPeople would choose. Unnamed stores keep their order.
func Order(ctx context.Context, from *archive.Archive, workloads []*comparison.Workload, named map[string][]string) (map[string][]string, error) {
	order := map[string][]string{}
	for _, l := range workloads {
		for _, key := range slices.DeleteFunc(slices.Clone(l.Keys), condition.IsAxis) {
			for _, text := range named[key] {
				term, err := selection.Parse(text)
				if err != nil {
					return nil, err
				}
				values := selection.ValuesOf(l.Runs, key)
				order[key] = append(order[key], slices.DeleteFunc(values, func(value string) bool { return !term.Match([]string{value}) })...)
			}
			if key == "store" || !selection.Varies(l.Runs, key) {
				continue
			}
			first, err := Comparison{From: from}.firstValue(ctx, l.Runs, key)
			if err != nil {
				return nil, err
			}
			order[key] = append(order[key], first)
		}
	}
	return order, nil
}
