package comparison

import (
	"crypto/sha256"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/values/memo"
)

// This file parses each archived document once, because many experiments share it. The results must not be modified.

// parsedPlan is a plan with the series key of each run.
type parsedPlan struct {
	*experimentplan.Plan
	series []string
	err    error
}

var (
	parsedPlans     = memo.Table[[sha256.Size]byte, parsedPlan]{Most: 128}
	parsedWorkloads = memo.Table[[3]string, *workload.Definition]{Most: 128}
)

func parsePlan(document []byte) parsedPlan {
	return parsedPlans.Get(sha256.Sum256(document), func() (p parsedPlan) {
		p.Plan, p.err = experimentplan.Decode(document)
		if p.err != nil {
			return p
		}
		for position := range p.Runs {
			p.series = append(p.series, p.SeriesKey(position))
		}
		return p
	})
}

// parseWorkload returns nil if the workload cannot be parsed.
func parseWorkload(w record.Workload) *workload.Definition {
	return parsedWorkloads.Get([3]string{w.Name, w.Source, w.SHA256}, func() *workload.Definition {
		d, err := workload.ParseArchived(w.Name, w.Source, w.SHA256)
		if err != nil {
			return nil
		}
		return d
	})
}
