package comparison

import (
	"crypto/sha256"
	"fmt"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// This file parses each archived document once, because many experiments share it. The results must not be modified.

// ParsedPlan is a plan with the series key of each run.
type ParsedPlan struct {
	*design.Plan
	Series []string
	Err    error
}

var (
	parsedPlans     = memo.Table[[sha256.Size]byte, ParsedPlan]{Max: 128}
	parsedWorkloads = memo.Table[workloadKey, *workload.Definition]{Max: 128}
	boundLoads      = memo.Table[bindingKey, *load.Load]{Max: 512}
)

type bindingKey struct {
	definition *workload.Definition
	params     string
}

type workloadKey struct {
	name, source, sha256 string
	usersText            bool
}

// ParsePlan decodes an archived plan. The result is cached, and must not be modified.
func ParsePlan(document []byte) ParsedPlan {
	return parsedPlans.Get(sha256.Sum256(document), func() (p ParsedPlan) {
		p.Plan, p.Err = design.Decode(document)
		if p.Err != nil {
			return p
		}
		for position := range p.Runs {
			p.Series = append(p.Series, p.SeriesKey(position))
		}
		return p
	})
}

// ParseWorkload returns nil if the workload cannot be parsed. A built-in workload has today's question and chart,
// unless the user has edited its text.
func ParseWorkload(w record.Workload) *workload.Definition {
	return parsedWorkloads.Get(workloadKey{w.Name, w.Source, w.SHA256, w.UsersText}, func() *workload.Definition {
		d, err := workload.ParseArchived(w.Name, w.Source, w.SHA256)
		if err != nil {
			return nil
		}
		builtIn, err := workloads.Find(d.Ref())
		if err != nil || builtIn.SHA256() != w.SHA256 || w.UsersText {
			return d
		}
		return d.AskingAs(builtIn)
	})
}

// boundLoad returns the load of a workload with some parameters, or nil if they do not fit it. The result is cached, and
// must not be modified.
func boundLoad(d *workload.Definition, params map[string]string) *load.Load {
	return boundLoads.Get(bindingKey{d, fmt.Sprintf("%q", params)}, func() *load.Load {
		bound, _, err := d.Bind(params)
		if err != nil {
			return nil
		}
		return bound
	})
}
