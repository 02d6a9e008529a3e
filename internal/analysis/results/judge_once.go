package results

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// known holds what one command or request has read and judged.
type known struct {
	sizings     memo.Table[sizingKey, *Result]
	invocations memo.Table[*archive.Archive, []record.Invocation]
}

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
	k := &known{}
	k.sizings.Max = 2 * maxSizings
	return context.WithValue(ctx, contextKey{}, k)
}

// invocationsOf reads how each experiment was requested, unless the context has that.
func invocationsOf(ctx context.Context, from *archive.Archive) (all []record.Invocation, err error) {
	k, _ := ctx.Value(contextKey{}).(*known)
	if k == nil {
		return from.Invocations(ctx)
	}
	all, found := k.invocations.Lookup(from)
	if !found {
		all, err = from.Invocations(ctx)
		if err != nil {
			return nil, err
		}
		k.invocations.Put(from, all)
	}
	return slices.Clone(all), nil
}

// ofSizing judges a sizing, unless the context has its result.
func ofSizing(ctx context.Context, from *archive.Archive, id int64, plan *experiment.Plan, runs []record.Run) (r *Result, err error) {
	k, _ := ctx.Value(contextKey{}).(*known)
	if k == nil {
		return readAndJudge(ctx, from, id, plan, runs)
	}
	states := moreslices.Map(runs, func(run record.Run) record.State { return run.State })
	key := sizingKey{from, id, fmt.Sprint(states), storename.SidesFrom(ctx).Key()}
	r, found := k.sizings.Lookup(key)
	if !found {
		r, err = readAndJudge(ctx, from, id, plan, runs)
		if err != nil {
			return nil, err
		}
		k.sizings.Put(key, r)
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
