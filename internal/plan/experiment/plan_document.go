package experiment

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

var profileKinds = []string{string(driver.ProfileCPU), string(driver.ProfileHeap), string(driver.ProfileMutex), string(driver.ProfileBlock)}

// ParseProfile parses a list of profile kinds. The result has each kind once, in a fixed
// order, so that equal requests give equal setups. A list that contains only "none"
// selects no profiles.
func ParseProfile(names []string) (kinds []driver.ProfileKind, err error) {
	if slices.Equal(names, []string{"none"}) {
		return nil, nil
	}
	for _, name := range names {
		if !slices.Contains(profileKinds, name) {
			return nil, fmt.Errorf("unknown kind of profile %q: want any of %s, or none alone", name, strings.Join(profileKinds, ", "))
		}
	}
	for _, name := range profileKinds {
		if slices.Contains(names, name) {
			kinds = append(kinds, driver.ProfileKind(name))
		}
	}
	return kinds, nil
}

// Document returns the plan as JSON for the archive. It contains everything needed to
// execute the runs except the secrets.
func (p *Plan) Document() ([]byte, error) {
	texts := record.WorkloadTexts{}
	for _, d := range p.Definitions() {
		shipped, err := workloads.Find(d.Ref())
		isBuiltIn := err == nil && bytes.Equal(shipped.Text(), d.Text())
		texts[d.SHA256()] = record.WorkloadText{Text: string(d.Text()), BuiltIn: isBuiltIn}
	}
	return p.encode(texts)
}

// DocumentWithoutTexts is like [Plan.Document], but stays the same if a workload is only reworded.
func (p *Plan) DocumentWithoutTexts() ([]byte, error) { return p.encode(nil) }

func (p *Plan) encode(texts record.WorkloadTexts) ([]byte, error) {
	cache := &secret.Cache{Set: secret.Input}
	document := &design.Plan{Version: design.LatestVersion(), Terms: p.Terms, WorkloadTexts: texts, Unshuffled: p.unshuffledPositions()}
	for _, run := range p.Runs {
		document.Runs = append(document.Runs, run.Canonical())
	}
	if numbers, found := p.numberSecrets(cache); found {
		document.Secrets = numbers
	}
	text, err := document.Encode()
	return cache.JSON(text), err
}

// ErrOldPlan is returned for a plan from an older benchctl that did not archive complete
// plans.
var ErrOldPlan = errors.New("the archived plan is incomplete")

// ErrPlan matches errors for an invalid archived plan.
var ErrPlan = errors.New("the archived plan cannot be read")

// ParsePlan reads an archived plan. The function `archived` returns the workload
// definition that was archived as name@version. Masked secrets are read from the
// environment: see [Plan.CheckSecrets].
func ParsePlan(document []byte, archived func(ref string) (*workload.Definition, error)) (*Plan, error) {
	read, err := design.Decode(document)
	if errors.Is(err, design.ErrBareRuns) {
		return nil, ErrOldPlan
	} else if err != nil {
		return nil, usererr.Errorf(ErrPlan, "read the plan: %w", err)
	}
	if read.Version < design.FirstVersion || read.Version > design.LatestVersion() {
		return nil, fmt.Errorf("read the plan: unsupported version %d (this benchctl supports version %d): upgrade benchctl",
			read.Version, design.LatestVersion())
	}
	plan := &Plan{Terms: read.Terms, secrets: read.Secrets, unshuffled: read.Unshuffled, wholeRepeats: read.ForecastsWholeRepeats()}
	for _, run := range read.Runs {
		plan.Runs = append(plan.Runs, PlannedRun{RunTerms: run.Canonical()})
	}
	if plan.Timeout <= 0 || len(plan.Runs) == 0 {
		return nil, usererr.Errorf(ErrPlan, "read the plan: the runs or the timeout are missing")
	}
	if plan.UntilDecided != 0 && !isMargin(plan.UntilDecided) {
		return nil, usererr.Errorf(ErrPlan, "read the plan: until_decided has the invalid margin %v", plan.UntilDecided)
	}
	for _, kind := range plan.Profile {
		if !slices.Contains(profileKinds, string(kind)) {
			return nil, usererr.Errorf(ErrPlan, "read the plan: unknown kind of profile %q", kind)
		}
	}
	known := map[string]*workload.Definition{}
	find := func(ref string) (_ *workload.Definition, err error) {
		if known[ref] == nil {
			known[ref], err = archived(ref)
		}
		return known[ref], err
	}
	for i := range plan.Runs {
		if err := plan.Runs[i].restore(plan.Runs[:i], find); err != nil {
			return nil, fmt.Errorf("read the plan: run at position %d: %w", i, err)
		}
	}
	if err := checkKeyPrefix(plan.KeyPrefix, plan.Runs); err != nil {
		return nil, usererr.Errorf(ErrPlan, "read the plan: %w", err)
	}
	if err := plan.checkSearches(); err != nil {
		return nil, err
	}
	plan.restoreSecrets()
	plan.name()
	plan.Terms = maskTerms(plan.Terms)
	if err := plan.checkPaired(""); err != nil {
		return nil, usererr.Errorf(ErrPlan, "read the plan: %w", err)
	}
	if err := plan.checkPairs(); err != nil {
		return nil, fmt.Errorf("read the plan: %w", err)
	}
	plan.cancelled = plan.Runs[read.Len():]
	plan.Runs = slices.Clip(plan.Runs[:read.Len()])
	return plan, nil
}

// storePattern restricts store names, because they become part of a file path.
var storePattern = regexp.MustCompile(`^` + storename.Pattern + `$`)

// Outside returns the external resources that the plan refers to: file paths in options,
// adapter programs, environment variables, endpoints, hosts and the data directory. Users should
// review them before executing someone else's plan.
func (p *Plan) Outside() []string {
	seen := map[string]bool{}
	if p.DataDir != "" {
		seen["the data directory "+p.DataDir] = true
	}
	if len(p.Allow) > 0 {
		seen["consent to "+strings.Join(EffectNames(p.Allow), " and ")] = true
	}
	for name, size := range p.NamedLimits {
		seen[fmt.Sprintf("a size of %s for %.40q", format.Size(size), name)] = true
	}
	if p.FreeSpace > 0 {
		seen["a free space of "+format.Size(p.FreeSpace)] = true
	}
	if p.ConnectionLimit > 0 {
		seen["a limit of "+format.Count(p.ConnectionLimit, "connection")] = true
	}
	if p.StorageLimit > 0 {
		seen["a storage limit of "+format.Size(p.StorageLimit)] = true
	}
	if k := p.Kube; k != nil {
		seen[fmt.Sprintf("the Kubernetes context %q with the image %q and the patch %q", k.Context, k.Image, k.Patch)] = true
	}
	for _, host := range p.Hosts {
		if host != Local {
			seen["load from "+host] = true
		}
	}
	for _, run := range Masked(p.Runs) {
		for _, endpoint := range run.Endpoints {
			seen[run.Store+" at "+endpoint] = true
		}
		if run.LogDir != "" {
			seen["the log directory "+run.LogDir] = true
		}
		for _, name := range run.NodeHosts {
			seen["nodes on "+name] = true
		}
		for _, name := range run.Libraries {
			if !adapter.Shipped(storename.Driver(run.Store), name) {
				seen[fmt.Sprintf("the adapter %q for %s", name, run.Store)] = true
			}
		}
		for name, value := range run.Env {
			seen[fmt.Sprintf("%s=%s in the environment of %s", name, value, run.Store)] = true
		}
		for name, value := range run.Options {
			if isPath(value) {
				seen[fmt.Sprintf("%s.%s=%s", run.Store, name, value)] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

func isPath(value string) bool { return strings.ContainsAny(value, `/\`) }

// restore validates a run from an archived plan and binds its workload again.
func (r *PlannedRun) restore(earlier []PlannedRun, find func(ref string) (*workload.Definition, error)) (err error) {
	switch {
	case r.Position != len(earlier):
		return usererr.Errorf(ErrPlan, "unexpected position number %d", r.Position)
	case !storePattern.MatchString(r.Store):
		return usererr.Errorf(ErrPlan, "invalid store name %.40q", r.Store)
	case r.Nodes < 1 || r.Threads < 1 || r.Repeat < 0:
		return usererr.Errorf(ErrPlan, "invalid number of nodes, threads or repeats")
	case r.Span != "" && r.Span != design.SpanThreads && r.Span != design.SpanMatrix:
		return usererr.Errorf(ErrPlan, "invalid round span %.40q", r.Span)
	case r.Reads == "":
		return usererr.Errorf(ErrPlan, "the read consistency is missing")
	}
	if err := r.checkDimensions(); err != nil {
		return err
	}
	if r.Definition, err = find(r.Workload); err != nil {
		return err
	}
	// Binding is slow, and neighbouring runs mostly have the same load.
	if n := len(earlier); n > 0 && r.hasLoadOf(earlier[n-1]) {
		r.Load = earlier[n-1].Load
		return nil
	}
	r.Load, r.Params, err = r.bind()
	if err != nil {
		return err
	}
	r.Load = r.shorten(r.Load)
	return nil
}

func (r PlannedRun) hasLoadOf(other PlannedRun) bool {
	sameLengths := r.MeasureFor == other.MeasureFor && r.ShortReads == other.ShortReads && r.ShortWarmUp == other.ShortWarmUp
	return sameLengths && r.Definition == other.Definition && maps.Equal(r.Params, other.Params)
}
