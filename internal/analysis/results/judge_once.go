package results

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// judgedSizings holds the sizings that one command or request has judged.
type judgedSizings = memo.Table[sizingKey, *Result]

// sizingKey has the inputs of a sizing's result that can differ within one command or request.
type sizingKey struct {
	from       *archive.Archive
	experiment int64
	states     string // of its runs, because another process may be executing it
	sides      string
}

type contextKey struct{}

// JudgeOnce returns a context in which each sizing is read and judged once. A report needs the same result for its
// verdict, its table, its history and each chart. Use it for one command or request that does not write to the archive.
func JudgeOnce(ctx context.Context) context.Context {
	return context.WithValue(ctx, contextKey{}, &judgedSizings{Max: 2 * maxSizings})
}

// ofSizing judges a sizing, unless the context has its result.
func ofSizing(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan, runs []record.Run) (r *Result, err error) {
	judged, _ := ctx.Value(contextKey{}).(*judgedSizings)
	if judged == nil {
		return readAndJudge(ctx, from, id, plan, runs)
	}
	states := moreslices.Map(runs, func(run record.Run) record.State { return run.State })
	key := sizingKey{from, id, fmt.Sprint(states), storename.SidesFrom(ctx).Key()}
	r, known := judged.Lookup(key)
	if !known {
		r, err = readAndJudge(ctx, from, id, plan, runs)
		if err != nil {
			return nil, err
		}
		judged.Put(key, r)
	}
	return r.withOwnVerdict(), nil
}

// withOwnVerdict copies the parts of a sizing's result that change when it is narrowed or judged by other targets.
func (r *Result) withOwnVerdict() *Result {
	own := *r
	own.Comparison = r.Copy()
	own.Verdict = new(*r.Verdict)
	own.Verdict.Sizing = new(*r.Verdict.Sizing)
	own.Verdict.Sizing.Candidates = moreslices.Map(r.Verdict.Sizing.Candidates, func(c *sizing.Candidate) *sizing.Candidate { return new(*c) })
	return &own
}
