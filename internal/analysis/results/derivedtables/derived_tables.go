// Package derivedtables copies the results of experiments into the SQL tables leads and sizings.
package derivedtables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// maxDerived limits the experiments and imported sessions that a command judges in addition to its own work.
const maxDerived = 500

// isTooLarge reports whether judging so many runs at once needs more memory than a command should take in addition to its own work.
func isTooLarge(runs int) bool { return runs > 50_000 }

// Update brings the tables leads and sizings up to date after a command has written to the archive. The runs are
// safe by then, so it only warns if it fails, or leaves a large amount of work to [Rebuild].
func Update(ctx context.Context, into *archive.Archive, warn func(string)) {
	err := derive(ctx, into, false, warn)
	if err != nil {
		upgrade := nextcommand.OnArchive("benchctl archive upgrade", into.Path())
		warn(fmt.Sprintf("the SQL tables leads and sizings are not up to date: %v; `%s` derives them", err, upgrade))
	}
}

// Rebuild writes the rows of all experiments in the tables leads and sizings again. It only warns of
// corruption, and of each experiment that cannot be judged.
func Rebuild(ctx context.Context, into *archive.Archive, warn func(string)) error {
	err := derive(ctx, into, true, warn)
	if errors.Is(err, archive.ErrDamaged) {
		warn("the SQL tables leads and sizings were not rebuilt: " + err.Error())
		return nil
	}
	return err
}

func derive(ctx context.Context, into *archive.Archive, all bool, warn func(string)) error {
	experiments, err := into.Underived(ctx, all)
	if err != nil {
		return err
	}
	reader, err := results.NewHistoryReader(ctx, into, experiments)
	if err != nil {
		return err
	}
	var judged, skipped int
	for _, e := range experiments {
		sessions := reader.RunCounts(e.ID)
		costly := judged+len(sessions) > maxDerived || slices.ContainsFunc(sessions, isTooLarge)
		if costly && !all {
			skipped++
			continue
		}
		judged += len(sessions)
		err = reader.Each(ctx, e.ID, func(r *history.Measurement) {
			e.Leads = append(e.Leads, LeadRows(r)...)
			e.Sizings = append(e.Sizings, sizingRows(r)...)
		})
		if ctx.Err() != nil || errors.Is(err, archive.ErrArchive) && !errors.Is(err, archive.ErrDamaged) {
			return errors.Join(err, ctx.Err()) // a later attempt may succeed
		}
		if err != nil {
			e = archive.DerivedExperiment{ID: e.ID, Fingerprint: e.Fingerprint, Error: err.Error()}
			warn(fmt.Sprintf("the SQL tables leads and sizings lack experiment %d: %v", e.ID, err))
		}
		err = into.StoreDerived(ctx, e)
		if err != nil {
			return err
		}
	}
	if skipped > 0 {
		return fmt.Errorf("%s would take long to judge", format.Count(skipped, "experiment"))
	}
	return nil
}

func sourceOf(r *history.Measurement) archive.DerivedSource {
	name, number, _ := strings.CutLast(r.Workload, "@")
	version, _ := strconv.Atoi(number) // a result's workload always ends with its version
	settings := maps.Clone(r.Settings)
	maps.DeleteFunc(settings, func(key, value string) bool { return key == "workload" || value == "" })
	return archive.DerivedSource{
		Experiment: r.Experiment, Started: r.Started, Workload: name, WorkloadVersion: version,
		SharedSettings: settings, Incomplete: r.Incomplete,
	}
}

// LeadRows returns a result's rows for the SQL table leads.
func LeadRows(r *history.Measurement) (rows []archive.DerivedLead) {
	cases := moreslices.Filter(r.Cases, func(c history.Case) bool { return len(c.Leads) > 0 })
	if len(cases) == 0 {
		return nil
	}
	source := sourceOf(r)
	main := slices.MinFunc(cases, func(a, b history.Case) int {
		return design.MainFirst(design.Size{Nodes: a.Nodes, Threads: a.Threads, Once: a.Once}, design.Size{Nodes: b.Nodes, Threads: b.Threads, Once: b.Once})
	})
	for _, c := range cases {
		for _, l := range c.Leads {
			row := archive.DerivedLead{
				DerivedSource: source, Metric: r.Metric.Name,
				Nodes: c.Nodes, Threads: c.Threads, Settings: c.Settings, MainSetup: c.Setup == main.Setup,
				Phase: c.Phase, Group: c.Group, Op: c.Op, OpName: c.Name,
				Ahead: leadSide(c, l.Ahead), Behind: leadSide(c, l.Behind), Outcome: string(l.Ratio.Outcome),
				Paired: r.Paired, Invalid: r.Invalid != "", Incomparable: l.Incomparable || l.UnequalPremise,
			}
			if l.Ratio.Known() && l.Ratio.Flaw == "" {
				row.Ratio = l.Ratio.Value
			}
			if l.Ratio.Bounded() && l.Ratio.Flaw == "" {
				row.Low, row.High = l.Ratio.Low, l.Ratio.High
				row.Confidence = l.Ratio.Confidence
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func leadSide(c history.Case, name string) archive.DerivedSide {
	i := slices.IndexFunc(c.Values, func(v history.Value) bool { return v.Side == name })
	if i < 0 {
		return archive.DerivedSide{Name: name}
	}
	return archive.DerivedSide{Name: name, Version: c.Values[i].Version, Value: finiteOrNil(&c.Values[i].Estimate.Value)}
}

func finiteOrNil(value *float64) *float64 {
	if value == nil || math.IsInf(*value, 0) || math.IsNaN(*value) {
		return nil
	}
	return value
}

func sizingRows(r *history.Measurement) (rows []archive.DerivedSizing) {
	for _, c := range r.Candidates {
		row := archive.DerivedSizing{
			DerivedSource: sourceOf(r), Candidate: c.Side, Store: c.Store, Version: c.Version, Nodes: c.Nodes,
			Verdict: c.Result, Measure: c.Measure, Value: finiteOrNil(c.Value), Headroom: c.Headroom, MissedAt: c.MissedAt,
			Targets: c.Targets, Crash: outageColumns(c.Crash, c.Failures.Crash), Silence: outageColumns(c.Silence, c.Failures.Silence),
		}
		row.Libraries = slices.Concat(LibraryRows(c.Failures, false), LibraryRows(c.Failures, true))
		library := c.Failures.Library()
		if library != nil {
			row.Library = library.Describe()
			row.Remedy = library.Remedy
		}
		if c.Failures.Silence != nil {
			row.PacketsDropped = new(!c.Failures.Silence.Frozen)
		}
		rows = append(rows, row)
	}
	return rows
}

// LibraryRows returns a row for each library's clients in one failure, if the cluster went through it.
func LibraryRows(store finding.FailingStore, silence bool) (rows []archive.DerivedLibrary) {
	found := finding.LeaderFailures{Stores: []finding.FailingStore{store}}
	if store.After(silence) == nil || !store.HasLibrary() && !found.HasAdapters() {
		return nil
	}
	failure := sizing.LeaderCrash
	if silence {
		failure = sizing.LeaderSilence
	}
	for _, line := range found.Lines(silence) {
		row := archive.DerivedLibrary{Failure: string(failure), Adapter: line.Adapter, Remedy: line.Remedy}
		if line.Library == nil {
			row.Error = cmp.Or(line.Unmeasured, finding.NoReport)
		} else {
			row.Name = line.Library.Name
			row.Settings = line.Library.Settings
			row.Repeats = line.Library.Repeats
			row.Members = line.Library.Members
			row.DerivedClients = clientColumns(line.Library)
		}
		rows = append(rows, row)
	}
	return rows
}

func outageColumns(o *history.Outage, r *finding.Recovery) (columns archive.DerivedOutage) {
	if o != nil {
		columns.Duration = &o.Duration
		columns.AtLeast = &o.AtLeast
	}
	if r != nil {
		columns.Clients = clientColumns(r.Library)
		columns.Remedied = clientColumns(r.Remedied)
	}
	return columns
}

func clientColumns(l *finding.Library) archive.DerivedClients {
	if l == nil {
		return archive.DerivedClients{}
	}
	return archive.DerivedClients{Back: &l.Back.Time, AtLeast: &l.Back.AtLeast, Failed: &l.Failed, MembersLost: l.MembersLost}
}
