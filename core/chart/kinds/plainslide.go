package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/execution/rerun"
)

// orPlainSlide replaces the slide on the stores by the workload's usual chart if the comparison suite
// would otherwise end without a slide. The brief charts need a comparison by setup, which does not
// exist for faults or client groups.
func orPlainSlide(l *comparison.Workload, slide Slide) Slide {
	ofSuite := func(r *comparison.Run) bool { return strings.HasPrefix(r.Labels["suite"], rerun.ComparisonSuite+"@") }
	if slide.Topic != "stores" || !slices.ContainsFunc(l.Runs, ofSuite) {
		return slide
	}
	if _, bySetup := finding.Of(l.Summarize()).Claim.(finding.Setups); !bySetup {
		slide.Kind, slide.Options = Fitting(l)
		slide.Options.asSlide = true
	}
	return slide
}
