package bisect

import (
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// Document returns the result for --json.
func (r *Result) Document() *jsondoc.Bisection {
	document := &jsondoc.Bisection{
		Version:     jsondoc.Version,
		ID:          r.ID,
		Headline:    r.Headline,
		Outcome:     r.Outcome,
		Reason:      r.Reason,
		Direction:   r.Direction,
		Workload:    r.Workload,
		Store:       r.Store,
		Metric:      r.Metric,
		Unit:        r.Unit,
		Phase:       r.Phase,
		Group:       r.Group,
		Op:          r.Op,
		Suspects:    moreslices.Map(r.Suspects, revisionDocument),
		Ends:        r.Ends,
		Effect:      r.Effect,
		Evidence:    moreslices.Map(r.Evidence, jsondoc.NewEvidence),
		Revisions:   moreslices.Map(r.Revisions, revisionDocument),
		Experiments: r.Experiments,
		Notes:       r.Notes,
		Details:     r.Details,
	}
	if r.Culprit != nil {
		document.Culprit = new(revisionDocument(*r.Culprit))
	}
	return document
}

// Document returns the plan for --json.
func (p Plan) Document() jsondoc.BisectionPlan {
	return jsondoc.BisectionPlan{
		Version:         jsondoc.Version,
		Workload:        p.Workload,
		Store:           p.Store,
		Nodes:           p.Nodes,
		Threads:         p.Threads,
		Params:          p.Params,
		Paired:          p.Paired,
		Metric:          p.Metric,
		Revisions:       moreslices.Map(p.Revisions, revisionDocument),
		FewestRuns:      p.FewestRuns,
		RunSeconds:      p.RunSeconds,
		Notes:           p.Notes,
		DurationUnknown: p.DurationUnknown,
	}
}

func revisionDocument(r Revision) jsondoc.Revision {
	return jsondoc.Revision{
		ID:      r.ID,
		Name:    r.Name,
		Subject: r.Subject,
		Date:    r.Date,
		State:   r.State,
		Skipped: r.Skipped,
		Cause:   r.Cause,
		SameAs:  r.SameAs,
		Level:   r.Level,
	}
}
