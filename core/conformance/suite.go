// Package conformance is what every driver must do: a suite that is tried over
// the protocol on a store that runs. `benchctl plugin check` puts any plugin
// through it, and drivertest.Run a driver in its author's own tests.
package conformance

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/spelling"
)

// Subject is a plugin whose store serves.
type Subject struct {
	Plugin *client.Client
	Setup  driver.Setup // with the endpoints of the store
}

// Verdict is what a case came to.
type Verdict string

// The verdicts.
const (
	Passed  Verdict = "passed"
	Failed  Verdict = "failed"
	Lacking Verdict = "lacking" // the plugin does not offer the function
)

// Result is what one case showed.
type Result struct {
	Case     string        `json:"case"`
	Function Function      `json:"function"`
	Verdict  Verdict       `json:"verdict"`
	Proven   string        `json:"proven,omitempty"` // of the function, in few words
	Detail   string        `json:"detail,omitempty"` // what was tried, or why it failed
	Took     time.Duration `json:"took_ns"`
	History  []Step        `json:"history,omitempty"` // that shows why it failed
	Picture  string        `json:"picture,omitempty"` // the file that Draw has written

	failure *failure
}

// Function is what a store can do for its clients.
type Function string

// The functions: those of the comparison that the project began with, and what
// else a driver has.
const (
	Create        Function = "create"
	Set           Function = "set"
	Delete        Function = "delete"
	List          Function = "list"
	Ephemeral     Function = "ephemeral"
	Sequence      Function = "sequence"
	Watch         Function = "watch"
	Get           Function = "get"
	Put           Function = "put"
	CompareAndSet Function = "compare-and-set"
	Transaction   Function = "transaction"
	Reads         Function = "reads"
	Conduct       Function = "conduct" // sessions, cancellation, counting
)

// Functions returns the functions in the order in which tables show them.
func Functions() []Function {
	return []Function{Create, Set, Delete, List, Ephemeral, Sequence, Watch, Get, Put, CompareAndSet, Transaction, Reads, Conduct}
}

// caseWithin bounds a case. Ephemeral keys are watched for longer than that
// of a session's timeout.
const caseWithin = 3 * time.Minute

// Suite is the cases for one plugin.
type Suite struct {
	subject Subject
	claims  claims
}

// Begin asks a plugin what it claims, which its cases then try.
func Begin(ctx context.Context, subject Subject) (*Suite, error) {
	claims, err := claimsOf(ctx, subject)
	return &Suite{subject, claims}, err
}

// Check carries out the cases that are named, or all if none is, and reports each as
// it ends, when it can be drawn. It returns what they came to in the suite's order.
func (s *Suite) Check(ctx context.Context, names []string, report func(*Result)) ([]Result, error) {
	var reporting sync.Mutex
	all := map[string]Result{}
	Each(names, func(name string) {
		if ctx.Err() != nil {
			return
		}
		result := s.Try(ctx, name)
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
	return results, ctx.Err()
}

// Each has try carry out the cases that are named, or all if none is: one after the
// other those that keep a store busy, then at once those that wait more than they
// work.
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

// Cases returns the names of the cases, in their order.
func Cases() []string {
	names := make([]string, len(cases))
	for i, c := range cases {
		names[i] = c.name
	}
	return names
}

// Known returns an error if one of the names is that of no case.
func Known(names []string) error {
	for _, name := range names {
		if !slices.Contains(Cases(), name) {
			return fmt.Errorf("no case of the suite is called %q%s", name, spelling.Meant(name, Cases()))
		}
	}
	return nil
}

// Violations returns the cases that failed.
func Violations(results []Result) []Result {
	var failed []Result
	for _, r := range results {
		if r.Verdict == Failed {
			failed = append(failed, r)
		}
	}
	return failed
}

// Proven sums up in few words what was seen of a function, and is empty if nothing was
// tried of it.
func Proven(results []Result, function Function) string {
	var parts []string
	tried := false
	for _, r := range results {
		tried = tried || r.Function == function
		switch {
		case r.Function != function:
		case r.Verdict == Failed:
			return "FAILED: " + r.Case
		case r.Verdict == Passed && r.Proven != "" && !slices.Contains(parts, r.Proven):
			parts = append(parts, r.Proven)
		}
	}
	if tried && parts == nil {
		return "not offered"
	}
	return strings.Join(parts, "; ")
}

// Try carries out one case on a store that is opened for it.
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
		prefix: fmt.Sprintf("%s/check-%s-%s", s.subject.Setup.Root(), strconv.FormatInt(began.UnixNano(), 36), c.name),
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
	t.open(s.subject.Setup)
	result.Proven, result.Detail = c.run(t)
	return result
}

// failed takes down why a case has failed.
func (r *Result) failed(t *trial, f *failure) {
	r.Verdict, r.Detail = Failed, f.text
	if t.ctx.Err() != nil {
		r.Detail = context.Cause(t.ctx).Error() + ": " + r.Detail
	}
	r.failure = f
	r.History = steps(f.shown, t.history.began)
}
