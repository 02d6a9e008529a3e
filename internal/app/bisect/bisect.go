// Package bisect finds the commit that changed a metric of a store. It is what `benchctl bisect`
// does, without the flags.
//
// Each step is an ordinary experiment whose setups are named after their commits. No other state
// is stored: a bisection resumes by replaying its archived steps.
package bisect

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// binaryOption is the driver option that names the server binary.
const binaryOption = "binary"

// Request describes a bisection.
type Request struct {
	// Spec has one store, one workload and one setup, and one value in each list. Its number of
	// repeats is ignored.
	Spec experiment.Spec
	// PairIfPossible overrides Spec.Paired: a step is paired unless pairing is rejected.
	PairIfPossible bool
	// Metric is a metric with an optional scope, such as "set p99". Empty means the workload's
	// primary metric.
	Metric string

	// Repository is the directory of a git repository, and Good and Bad are revisions in it. The
	// shell command Build creates the server at the relative path Binary.
	Repository, Good, Bad, Build, Binary string
	// Binaries lists ready servers, oldest first, in place of a repository.
	Binaries []string

	Budget             time.Duration // counted from the end of the first build; 0 means no limit
	Fresh              bool          // do not resume from archived steps
	FailOnInconclusive bool          // undecided ends are an error

	// Progress receives a line for each build and step, and Status the current activity. Both may
	// be nil.
	Progress, Status func(text string)
	// Resuming, if set, is called before archived steps are replayed.
	Resuming func(steps int)
}

// Bisection is a bisection that has been checked, and can be run once.
type Bisection struct {
	request Request
	runner  runner.Runner
	metric  difference.ScopedMetric
	source  revision.Source
	round   *experiment.Plan // one round of the ends, without their binaries
	hash    string           // of everything that defines the bisection
}

// Prepare checks a request. It builds nothing and writes nothing to the archive. An error that is
// the caller's mistake matches [runner.ErrRejected]. The caller must close the bisection.
func Prepare(ctx context.Context, r runner.Runner, request Request) (_ *Bisection, err error) {
	if r.Archive == "" {
		r.Archive = "benchctl.db"
	}
	b := &Bisection{request: request, runner: r}
	if request.Metric != "" {
		if b.metric, err = difference.ParseScopedMetric(request.Metric); err != nil {
			return nil, usererr.MarkUsage(err)
		}
	}
	if err := b.planRound(); err != nil {
		return nil, err
	}
	plugin, err := b.checkPlugin(ctx)
	if err != nil {
		return nil, launcher.AsUsage(err)
	}
	document, err := b.round.DocumentWithoutTexts()
	if err != nil {
		return nil, err
	}
	if len(request.Binaries) > 0 {
		b.source, err = revision.OpenBinaries(request.Binaries)
	} else {
		b.source, err = revision.OpenRepository(ctx, revision.Repository{
			Dir:    request.Repository,
			Good:   request.Good,
			Bad:    request.Bad,
			Build:  request.Build,
			Binary: request.Binary,
		})
	}
	if err != nil {
		return nil, err
	}
	identity := []string{string(document), b.round.Runs[0].Definition.SHA256(), plugin, b.metric.String(), request.Build, request.Binary}
	for _, r := range b.source.Revisions() {
		identity = append(identity, r.ID, r.Short)
	}
	b.hash = digest(identity)
	return b, nil
}

// Close removes the bisection's work tree.
func (b *Bisection) Close() error { return b.source.Close() }

func digest(parts []string) string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// Run searches for the commit, beginning with the steps that are already archived. If ctx is
// cancelled, it returns the result so far together with an error. Use [Result.Err] for the verdict.
func (b *Bisection) Run(ctx context.Context) (*Result, error) {
	e, err := b.openExperiments(ctx)
	if err != nil {
		return nil, err
	}
	plan := b.Plan()
	s := newSearch(b.request, b.source, e)
	s.progress("bisection %s: %s", e.id, plan)
	archived := 0
	for _, ids := range e.archived {
		archived += len(ids)
	}
	if archived > 0 && b.request.Resuming != nil {
		b.request.Resuming(archived)
	}
	if err := s.run(ctx); err != nil {
		return nil, err
	}
	r := s.result(ctx.Err() != nil)
	r.ID = e.id
	r.Workload = plan.Workload
	r.Store = plan.Store
	if s.followed != nil && r.Effect != nil {
		err = b.explain(context.WithoutCancel(ctx), r, s.followed.confirmations[[2]int{r.good, r.bad}])
	}
	if r.Reason == reasonInterrupted {
		err = errors.Join(errors.New("interrupted: the finished rounds are saved"), err)
	}
	return r, err
}
