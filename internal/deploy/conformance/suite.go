// Package conformance is the test suite that every driver must pass. It runs over the
// plugin protocol against a live store. `benchctl plugin check` runs it on any plugin, and
// drivertest.Run runs it in a driver's own tests.
package conformance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Subject is the plugin under test. Its store must be running.
type Subject struct {
	Plugin *client.Client
	Setup  driver.Setup // includes the store's endpoints
	// Allow lists the effects outside the key prefix that the user allows on an existing cluster.
	Allow []load.Effect
}

// Verdict is the outcome of a case.
type Verdict string

// The verdicts.
const (
	Passed  Verdict = "passed"
	Failed  Verdict = "failed"
	Lacking Verdict = "lacking" // the plugin does not support the tested feature
	Skipped Verdict = "skipped" // the case could harm an existing cluster
)

// Result is the result of one case.
type Result struct {
	Case     string
	Function Function
	Verdict  Verdict
	Proven   string // short summary of the proven behaviour
	Detail   string // test details, or the reason for the failure
	Suspect  string // the driver's fields or methods to change after a failure
	Took     time.Duration
	History  []Step // operations that show the failure
	Picture  string // the file that shows the failure; set by Draw

	failure *failure
}

// Function is a store feature that cases test.
type Function string

// The functions that the suite covers.
const (
	Create         Function = "create"
	Set            Function = "set"
	Delete         Function = "delete"
	List           Function = "list"
	Ephemeral      Function = "ephemeral"
	Sequence       Function = "sequence"
	Watch          Function = "watch"
	Get            Function = "get"
	Put            Function = "put"
	CompareAndSet  Function = "compare-and-set"
	Transaction    Function = "transaction"
	Range          Function = "range"
	VersionedWrite Function = "versioned-write"
	Lease          Function = "lease"
	Multi          Function = "multi"
	Compaction     Function = "compaction"
	InFlight       Function = "in-flight"
	NativeLock     Function = "native-lock"
	NativeElection Function = "native-election"
	Reads          Function = "reads"
	Conduct        Function = "conduct" // sessions, cancellation, counting
)

// Functions returns the functions in the order in which tables show them.
func Functions() []Function {
	return []Function{
		Create, Set, Delete, List, Ephemeral, Sequence, Watch, Get, Put, CompareAndSet, Transaction,
		Range, VersionedWrite, Lease, Multi, Compaction, InFlight, NativeLock, NativeElection, Reads, Conduct,
	}
}

// caseWithin is the timeout of a case. It must allow for cases that observe ephemeral keys
// for longer than a session timeout.
const caseWithin = 3 * time.Minute

// Suite runs the cases against one plugin.
type Suite struct {
	subject Subject
	claims  claims
}

// Begin fetches the plugin's capabilities and guarantees and returns a suite that tests
// them.
func Begin(ctx context.Context, subject Subject) (*Suite, error) {
	claims, err := claimsOf(ctx, subject)
	return &Suite{subject, claims}, err
}

// Check runs the named cases, or all cases if `names` is empty. As each case ends, Check
// calls the function `report`, which may call Draw on the result. Results are returned in
// suite order. If the plugin exits, Check stops and returns a client.ErrPlugin instead of
// reporting the cases that fail as a consequence.
func (s *Suite) Check(ctx context.Context, names []string, report func(*Result)) ([]Result, error) {
	var reporting sync.Mutex
	all := map[string]Result{}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	Each(names, func(name string) {
		if ctx.Err() != nil {
			return
		}
		result := s.Try(ctx, name)
		if result.Verdict == Failed {
			if _, _, err := s.subject.Plugin.Prepare(ctx, s.subject.Setup); errors.Is(err, client.ErrPlugin) {
				stop(err)
			}
			if ctx.Err() != nil {
				return
			}
		}
		reporting.Lock()
		defer reporting.Unlock()
		report(&result)
		all[name] = result
	})
	var results []Result
	for _, name := range Cases() {
		if result, ok := all[name]; ok {
			results = append(results, result)
		}
	}
	return results, context.Cause(ctx)
}

// Each calls the function `try` for the named cases, or for all cases if `names` is empty.
// Cases that put load on the store run first, one at a time. Cases that mostly wait then
// run concurrently.
func Each(names []string, try func(name string)) {
	var waiting sync.WaitGroup
	defer waiting.Wait()
	for _, waits := range []bool{false, true} {
		for _, c := range cases {
			switch {
			case c.waits != waits, len(names) > 0 && !slices.Contains(names, c.name):
			case waits:
				waiting.Go(func() { try(c.name) })
			default:
				try(c.name)
			}
		}
	}
}

// Cases returns the names of all cases in suite order.
func Cases() []string {
	return moreslices.Map(cases, func(c testCase) string { return c.name })
}

// Known returns an error if any name is not the name of a case.
func Known(names []string) error {
	for _, name := range names {
		if !slices.Contains(Cases(), name) {
			return fmt.Errorf("unknown conformance case %q%s", name, usererr.DidYouMean(name, Cases()))
		}
	}
	return nil
}

// Violations returns the cases that failed.
func Violations(results []Result) []Result {
	return moreslices.Filter(results, func(r Result) bool { return r.Verdict == Failed })
}

// Proven summarizes the results for one store feature. It returns "" if no case for that
// feature ran.
func Proven(results []Result, function Function) string {
	var parts []string
	tried, skipped := false, false
	for _, r := range results {
		tried = tried || r.Function == function
		switch {
		case r.Function != function:
		case r.Verdict == Failed:
			return "FAILED: " + r.Case
		case r.Verdict == Skipped:
			skipped = true
		case r.Verdict == Passed && r.Proven != "" && !slices.Contains(parts, r.Proven):
			parts = append(parts, r.Proven)
		}
	}
	switch {
	case parts != nil || !tried:
		return strings.Join(parts, "; ")
	case skipped:
		return string(Skipped)
	}
	return "not offered"
}

// Try runs one case on a newly opened store.
func (s *Suite) Try(ctx context.Context, name string) (result Result) {
	c := cases[slices.IndexFunc(cases, func(c testCase) bool { return c.name == name })]
	result = Result{Case: c.name, Function: c.function, Verdict: Passed}
	if c.needs != nil && !c.needs(s.claims) {
		result.Verdict = Lacking
		return result
	}
	began := time.Now()
	ctx, cancel := context.WithTimeoutCause(ctx, caseWithin, fmt.Errorf("the case did not end within %v", caseWithin))
	defer cancel()
	t := &trial{
		plugin: s.subject.Plugin, claims: s.claims, ctx: ctx,
		prefix: fmt.Sprintf("%s/check-%012x-%s", s.subject.Setup.Root(), rand.Uint64N(1<<48), c.name),
	}
	defer func() {
		result.Took = time.Since(began)
		switch found := recover().(type) {
		case nil:
		case *failure:
			result.failed(t, found)
		case notOffered:
			result.Verdict, result.Detail = Lacking, string(found)
		default:
			panic(found)
		}
		if t.store != nil {
			result.Detail += t.leave(ctx)
			t.store.HangUp()
		}
	}()
	if why := t.reasonToSkip(c, s.subject.Allow); why != "" {
		result.Verdict, result.Detail = Skipped, why
		return result
	}
	t.open(s.subject.Setup)
	result.Proven, result.Detail = c.run(t)
	return result
}

// failed records why a case failed.
func (r *Result) failed(t *trial, f *failure) {
	r.Verdict, r.Detail = Failed, f.text
	if t.ctx.Err() != nil {
		r.Detail = context.Cause(t.ctx).Error() + ": " + r.Detail
	}
	r.Suspect = cmp.Or(f.field, caseSuspects[r.Case], suspects[r.Function])
	r.failure = f
	r.History = steps(f.shown, t.history.began)
}
