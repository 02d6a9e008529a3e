package gate

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/dimension"
)

// BuildRegression is a regression between two builds of one server.
type BuildRegression struct {
	Good, Bad *comparison.ComparedRun // a run of the baseline, and one of the candidate
	Metric    difference.ScopedMetric
}

// WorstBuildRegression returns the largest regression that a bisection could reproduce, or nil if
// there is none. Its sides must differ in their server binary, and in no other setting.
func (g *Gate) WorstBuildRegression() *BuildRegression {
	size := func(r Check) float64 { return math.Abs(math.Log1p(r.Difference.Effect)) }
	regressed := g.With(Regressed)
	slices.SortStableFunc(regressed, func(a, b Check) int { return cmp.Compare(size(b), size(a)) })
	for _, r := range regressed {
		good, bad := oneBuild(r.RunsOf(0)), oneBuild(r.RunsOf(r.Side))
		if good != nil && bad != nil && build(good) != build(bad) && sameSettings(good, bad) {
			return &BuildRegression{Good: good, Bad: bad, Metric: scopedMetric(r.Compared)}
		}
	}
	return nil
}

// binaryOption is the driver option that names the server binary.
const binaryOption = "binary"

// serverBuild identifies a server binary as far as a run records it.
type serverBuild struct{ path, version, commit, label string }

func build(r *comparison.ComparedRun) serverBuild {
	b := serverBuild{path: r.Setup.Options[binaryOption], version: r.StoreVersion}
	if b.path != "" { // a pipeline may build every commit at the same path
		b.commit, b.label = r.Labels["commit"], r.Labels["build"]
	}
	return b
}

// oneBuild returns the first run if all runs deployed the same build with the same settings, and
// their driver takes a server binary.
func oneBuild(runs []*comparison.ComparedRun) *comparison.ComparedRun {
	if len(runs) == 0 {
		return nil
	}
	for _, r := range runs {
		if r.Setup == nil || r.Setup.External {
			return nil
		}
		if _, takesBinary := r.Setup.Options[binaryOption]; !takesBinary || build(r) != build(runs[0]) || !sameSettings(r, runs[0]) {
			return nil
		}
	}
	return runs[0]
}

// sameSettings reports whether two runs have the same configuration, apart from the server binary.
func sameSettings(a, b *comparison.ComparedRun) bool {
	x, y := a.Setup, b.Setup
	for _, d := range dimension.All {
		if !d.Location && d.Of(x) != d.Of(y) {
			return false
		}
	}
	return a.Store == b.Store && a.Nodes == b.Nodes && a.Threads == b.Threads && maps.Equal(a.Params, b.Params) &&
		maps.Equal(x.Env, y.Env) &&
		hasOptions(x.Options, y.Options) && hasOptions(y.Options, x.Options)
}

// hasOptions reports whether `options` agrees with each of `wanted`. An older plugin may lack an
// option, whereas a member of a family, such as flag.NAME, is absent only if it was not set.
func hasOptions(options, wanted map[string]string) bool {
	for name, want := range wanted {
		if got, known := options[name]; name != binaryOption && got != want && (known || strings.Contains(name, ".")) {
			return false
		}
	}
	return true
}

// scopedMetric returns the cell's metric with the scope that covers the fewest other results.
func scopedMetric(c difference.Compared) difference.ScopedMetric {
	part := c.Row.Part()
	best, fewest := comparison.Threshold{Metric: c.Table.Name}, math.MaxInt
	for _, scope := range []string{part.Label(), part.Phase} {
		if len(strings.Fields(scope)) != 1 || strings.HasSuffix(scope, "/") {
			continue
		}
		t, covered := comparison.Threshold{Metric: c.Table.Name, Op: scope}, 0
		for _, row := range c.Table.Rows {
			if t.Covers(row.Part()) {
				covered++
			}
		}
		if covered < fewest {
			best, fewest = t, covered
		}
	}
	return difference.ScopedMetric{Of: best}
}
