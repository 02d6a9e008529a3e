package experiment

import (
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/execution/kind"
)

// The exported types of this package cannot be aliases of internal types, so they are converted
// to and from the plan document. A test checks that no field is lost.

func (p *Plan) toDocument() *experimentplan.Plan {
	d := &experimentplan.Plan{Version: experimentplan.LatestVersion(), Terms: p.toDesign(), Unshuffled: p.unshuffledPositions()}
	for _, run := range p.Runs {
		d.Runs = append(d.Runs, run.toDesign())
	}
	return d
}

// planFromDocument returns a plan whose runs have no workload definitions yet.
func planFromDocument(d *experimentplan.Plan) *Plan {
	p := &Plan{Terms: termsFromDesign(d.Terms), secrets: d.Secrets, unshuffled: d.Unshuffled}
	for _, run := range d.Runs {
		p.Runs = append(p.Runs, runFromDesign(run))
	}
	return p
}

// Kind returns the kind of the experiment. Its type is internal to benchctl.
func (t Terms) Kind() *kind.Kind { return t.toDesign().Kind() }

func (t Terms) toDesign() experimentplan.Terms {
	terms := experimentplan.Terms{
		Name:            t.Name,
		Summary:         t.Summary,
		Source:          t.Source,
		Seed:            t.Seed,
		Labels:          t.Labels,
		Timeout:         t.Timeout,
		ReadyTimeout:    t.ReadyTimeout,
		Verify:          t.Verify,
		KeyPrefix:       t.KeyPrefix,
		Allow:           t.Allow,
		StorageLimit:    t.StorageLimit,
		DataDir:         t.DataDir,
		Hosts:           t.Hosts,
		KeepData:        t.KeepData,
		ReuseClusters:   t.ReuseClusters,
		UntilDecided:    t.UntilDecided,
		Paired:          t.Paired,
		Require:         t.Require,
		Scorecard:       t.Scorecard,
		Gate:            (*experimentplan.Gate)(t.Gate),
		Budget:          t.Budget,
		Suite:           (*experimentplan.Suite)(t.Suite),
		Profile:         t.Profile,
		NamedLimits:     t.NamedLimits,
		FreeSpace:       t.FreeSpace,
		MaxClients:      t.ConnectionLimit,
		FairSettings:    (*experimentplan.Settings)(t.FairSettings),
		ScrapeUnderLoad: t.ScrapeUnderLoad,
		Sizing:          t.Sizing,
		Precision:       t.Precision,
	}
	for _, skip := range t.Skipped {
		terms.Skipped = append(terms.Skipped, experimentplan.Skip(skip))
	}
	if t.Capacity != nil {
		terms.Capacity = &experimentplan.Search{Budget: t.Capacity.Budget}
		for _, axis := range t.Capacity.Axes {
			terms.Capacity.Axes = append(terms.Capacity.Axes, experimentplan.Axis(axis))
		}
	}
	return terms
}

func termsFromDesign(t experimentplan.Terms) Terms {
	terms := Terms{
		Name: t.Name, Summary: t.Summary, Source: t.Source, Seed: t.Seed, Labels: t.Labels,
		Timeout: t.Timeout, ReadyTimeout: t.ReadyTimeout, Verify: t.Verify, KeyPrefix: t.KeyPrefix, Allow: t.Allow,
		StorageLimit: t.StorageLimit, DataDir: t.DataDir, Hosts: t.Hosts, KeepData: t.KeepData, ReuseClusters: t.ReuseClusters,
		UntilDecided: t.UntilDecided, Paired: t.Paired, Require: t.Require, Scorecard: t.Scorecard, Gate: (*Gate)(t.Gate),
		Budget: t.Budget, Suite: (*Suite)(t.Suite), Profile: t.Profile, NamedLimits: t.NamedLimits, FreeSpace: t.FreeSpace, ConnectionLimit: t.MaxClients,
		FairSettings:    (*Settings)(t.FairSettings),
		ScrapeUnderLoad: t.ScrapeUnderLoad,
		Sizing:          t.Sizing,
		Precision:       t.Precision,
	}
	for _, skip := range t.Skipped {
		terms.Skipped = append(terms.Skipped, Skip(skip))
	}
	if t.Capacity != nil {
		terms.Capacity = &Capacity{Budget: t.Capacity.Budget}
		for _, axis := range t.Capacity.Axes {
			terms.Capacity.Axes = append(terms.Capacity.Axes, Axis(axis))
		}
	}
	return terms
}

func (r Run) toDesign() experimentplan.Run {
	run := experimentplan.Run{
		Position: r.Position, Repeat: r.Repeat, Store: r.Store, Setup: r.Setup, Nodes: r.Nodes,
		Options: r.Options, Env: r.Env, Endpoints: r.Endpoints,
		Threads: r.Threads, Workload: r.Workload, Params: r.Params, Seed: r.Seed,
		Paired: r.Paired, Span: string(r.Span), Guest: r.Guest, NoServerMetrics: r.NoServerMetrics, Axis: r.Axis,
		BriefWarmUp:  r.BriefWarmUp,
		EarlierLooks: r.EarlierLooks,

		WarmUpFactor:      r.WarmUpFactor,
		MeasureFor:        r.MeasureFor,
		ShortReads:        r.ShortReads,
		Once:              r.Once,
		SharesConnections: r.SharesConnections,
		Libraries:         r.Libraries,
	}
	copyToDesign(&run, &r)
	return run
}

func runFromDesign(r experimentplan.Run) Run {
	run := Run{
		Position: r.Position, Repeat: r.Repeat, Store: r.Store, Setup: r.Setup, Nodes: r.Nodes,
		Options: r.Options, Env: r.Env, Endpoints: r.Endpoints,
		Threads: r.Threads, Workload: r.Workload, Params: r.Params, Seed: r.Seed,
		Paired: r.Paired, Span: Span(r.Span), Guest: r.Guest, NoServerMetrics: r.NoServerMetrics, Axis: r.Axis,
		BriefWarmUp:  r.BriefWarmUp,
		EarlierLooks: r.EarlierLooks,

		WarmUpFactor:      r.WarmUpFactor,
		MeasureFor:        r.MeasureFor,
		ShortReads:        r.ShortReads,
		Once:              r.Once,
		SharesConnections: r.SharesConnections,
		Libraries:         r.Libraries,
	}
	copyFromDesign(&run, &r)
	return run
}
