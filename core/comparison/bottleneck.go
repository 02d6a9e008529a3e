package comparison

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file supplies the evidence from which package hardware names limits, and suggests
// experiments on other hardware.

// mostWithEvidence is the number of runs whose evidence is read. Older runs have unknown limits.
const mostWithEvidence = 2000

// readEvidence reads the per-phase values of the newest runs, unless those of all have been read.
func (m *Measured) readEvidence(ctx context.Context, from Source) error {
	if m.Values != nil || m.unaggregated {
		return nil
	}
	var ids []int64
	for _, r := range m.Runs {
		if r.Origin == nil {
			ids = append(ids, r.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	slices.Sort(ids)
	var newest Measured
	err := newest.readPhaseValues(ctx, from, ids[max(0, len(ids)-mostWithEvidence):])
	m.evidence = newest.Values
	return err
}

// evidenceOf returns a value of a phase, or NaN.
func (r *Run) evidenceOf(phase, name string) float64 {
	if i := slices.IndexFunc(r.evidence, func(v record.PhaseValue) bool { return v.Phase == phase && v.Name == name }); i >= 0 {
		return r.evidence[i].Value
	}
	return math.NaN()
}

// meanEvidence returns the mean of a value over the phases that have it, or NaN.
func (r *Run) meanEvidence(name string) float64 {
	var sum, n float64
	for _, v := range r.evidence {
		if v.Name == name {
			sum, n = sum+v.Value, n+1
		}
	}
	return sum / n
}

// Limit names the resource that limited most phases of the series: "cores", "disk", "network",
// "load generator" or "unknown". It returns "" if no phase has the measurements that could tell, or
// if the series kept up with a fixed rate on cores that had time to spare.
func (s *Series) Limit() string {
	limits, measured := limitsOf(s.Rows)
	return phrase.If(measured, string(hardware.Prevailing(limits)))
}

// limitsOf returns the limit of each phase of each run, and whether any has the measurements that could tell.
func limitsOf(rows []*Row) (limits []hardware.Limit, measured bool) {
	type phase struct {
		run  *Run
		name string
	}
	throughput := map[phase]float64{}
	for _, r := range rows {
		if !watched(r.Op) && (r.fixedRate(r.Phase, r.Group) == 0 || r.overloadedIn(r.Phase)) && !r.hasFaultsIn(r.Phase) {
			throughput[phase{r.Run, r.Phase}] += r.Throughput
		}
	}
	for p, ops := range throughput {
		of := func(name string) float64 { return p.run.evidenceOf(p.name, name) }
		e := hardware.Evidence{CPU: of(metric.CPUBusy), Generator: of(metric.GeneratorBusy), Disk: of(metric.DiskBusy),
			Sync: of(metric.FsyncTime), RoundTrip: p.run.longestRoundTrip(p.name), Latency: float64(p.run.Threads) / ops * float64(time.Second),
			Cores: p.run.nodesCores()}
		saturated := func(w record.Warning) bool { return w.Code == warning.GeneratorSaturated.Code }
		// Earlier releases have only the warning.
		if math.IsNaN(e.Generator) && len(p.run.Setup.Hosts) > 0 && slices.ContainsFunc(p.run.WarningDetails, saturated) {
			e.Generator = 1
		}
		measured = measured || e.CPU >= 0 || e.Generator >= 0 || e.Disk >= 0
		limit := e.Limit()
		if limit == hardware.Network && p.run.Setup.External { // its round trip is only an upper bound
			limit = hardware.Unknown
		}
		limits = append(limits, limit)
	}
	return limits, measured
}

// nodesCores returns the number of cores that the nodes could use together, or NaN.
func (r *Run) nodesCores() float64 {
	return cmp.Or(float64(r.Setup.NodeCores*r.Nodes), float64(r.cores), math.NaN())
}

// overloadedIn reports whether a phase fell behind its fixed rate, or saturated the cores.
func (r *Run) overloadedIn(phase string) bool {
	fellBehind := func(w record.Warning) bool { return warning.FellBehind(w, phase) }
	return slices.ContainsFunc(r.WarningDetails, fellBehind) || hardware.Saturated(r.evidenceOf(phase, metric.CPUBusy))
}

// dataInMemory reports whether some node kept its data on a filesystem in memory.
func (r *Run) dataInMemory() bool { return r.warned(warning.DataInMemory.Code).Code != "" }

// hasEvidence reports whether some run has per-phase values, which large archives mostly lack.
func (l *Workload) hasEvidence() bool {
	return slices.ContainsFunc(l.Runs, func(r *Run) bool { return r.evidence != nil })
}

// saturatesCores reports whether the cores limited at least half of the series with the most nodes.
func (l *Workload) saturatesCores() bool {
	if !l.hasEvidence() {
		return false
	}
	most, all, limited := l.mostNodes(), 0, 0
	for _, s := range l.Series {
		if s.Rows[0].Nodes != most {
			continue
		}
		if all++; s.Limit() == string(hardware.CPU) {
			limited++
		}
	}
	return 2*limited >= all
}

func (l *Workload) mostNodes() int {
	return slices.MaxFunc(l.Runs, func(a, b *Run) int { return a.Nodes - b.Nodes }).Nodes
}

// addLimits names what limited each series.
func (s *Summary) addLimits(l *Workload) {
	if !l.hasEvidence() {
		return
	}
	var all []hardware.Limit
	known := map[string]string{}
	for _, series := range l.Series {
		limit := series.Limit()
		if limit != "" {
			known[series.Name] = limit
		}
		all = append(all, hardware.Limit(limit))
	}
	if len(known) == 0 {
		return
	}
	s.Limits = known
	finding.Of(s).Limits = finding.StateLimits(all, sharedCores(l.Runs) > 0, "")
	s.Notes = append(s.Notes, cmp.Or(finding.Of(s).Limits, "No resource is known to have limited the results."))
}

// rising returns the results for [finding.Setups.Rising]. It needs no test, because a few repeats may
// give no confidence interval.
func (g *setupGrid) rising() (all []finding.Pair) {
	line := g.alongside("threads")
	at := slices.Index(line, g.main)
	if at < 1 {
		return nil
	}
	fewer := line[at-1]
	separate := *g
	separate.uncombined = true
	for store, name := range g.stores {
		var own []finding.Pair
		results := separate.compare([]*Series{fewer.series[store], g.main.series[store]})
		for _, r := range results {
			values := r.estimates()
			gain := finding.Ratio{Value: values[1].Value / values[0].Value}
			limits, _ := limitsOf(r.samples[1].rows)
			if gain.Known() && hardware.StillRises(gain.Value, limits) {
				p := finding.Pair{Ahead: g.main.run.Value("threads"), Behind: fewer.run.Value("threads"), Ratio: gain, Operation: r.label}
				p.At[finding.Stores] = name
				own = append(own, p)
			}
		}
		for i := range own {
			own[i].Operation = phrase.If(len(own) < len(results), own[i].Operation)
		}
		all = append(all, own...)
	}
	return all
}

// generatorLeads returns the results for [finding.Setups.GeneratorLeads].
func (g *setupGrid) generatorLeads(main finding.Setup) (all []finding.Pair) {
	for _, r := range main.Results {
		for _, p := range r.Pairs {
			if p.Ahead != g.stores[r.Case.Leader] || !p.Ratio.Behind() {
				continue
			}
			factor, explains := g.generatorExplains(p, r.Operations)
			if explains {
				all = append(all, finding.Pair{Ahead: p.Ahead, Behind: p.Behind, Ratio: finding.Ratio{Value: factor}, Operation: r.Name})
			}
		}
	}
	return all
}

// generatorExplains applies [hardware.GeneratorExplains] to each operation of a lead, and returns the lowest factor.
func (g *setupGrid) generatorExplains(lead finding.Pair, operations []finding.Operation) (lowest float64, explains bool) {
	usage := func(store, phase string) hardware.Usage {
		return cpuUsageOf(Totals(g.main.series[slices.Index(g.stores, store)].inPhase(phase)))
	}
	lowest = math.Inf(1)
	for _, op := range operations {
		factor, explains := hardware.GeneratorExplains(usage(lead.Ahead, op.Phase), usage(lead.Behind, op.Phase))
		if !explains {
			return 0, false
		}
		lowest = min(lowest, factor)
	}
	return lowest, true
}

// cpuUsageOf returns the CPU usage in one phase of a series, from one row for each run.
func cpuUsageOf(rows []*Row) hardware.Usage {
	evidence := func(name string) float64 {
		return meanOf(rows, func(r *Row) float64 { return r.evidenceOf(r.Phase, name) })
	}
	u := hardware.Usage{
		Throughput: meanOf(rows, func(r *Row) float64 { return r.Throughput }),
		Generator:  evidence(metric.GeneratorBusy),
		Limiting:   math.NaN(),
	}
	limits, measured := limitsOf(rows)
	if !measured {
		return u
	}
	run := rows[0].Run
	cores := sharedCores([]*Run{run})
	busy := evidence(metric.CPUBusy)
	neverWaits := busy*float64(cores) >= float64(run.Threads) // a few threads cannot saturate the cores
	switch limit := hardware.Prevailing(limits); {
	case limit == hardware.Generator:
		u.Limiting = u.Generator
	case cores == 0, run.Setup.Env["GOMAXPROCS"] != "": // the two fractions are of different cores
	case limit == hardware.CPU, limit == hardware.Unknown && neverWaits:
		u.Limiting = busy
	}
	return u
}

// Suggestion is a further experiment that would show how far a conclusion holds.
type Suggestion struct {
	Text    string `json:"text"` // ends with a colon
	Command string `json:"command"`
}

// deployedHere reports whether the nodes and the load generator ran on benchctl's machine.
func (r *Run) deployedHere() bool { return r.nodesHere() && len(r.Setup.Hosts) == 0 }

// nodesHere reports whether benchctl started the nodes on its own machine.
func (r *Run) nodesHere() bool {
	hosts := r.Setup.NodeHosts
	return r.Origin == nil && !r.Setup.External && (len(hosts) == 0 || hosts[0] == selection.OnNetwork)
}

// suggest sets the suggestions. `command` measured all runs, or is empty.
func (s *Summary) suggest(l *Workload, command string) {
	s.Suggestions = nil
	add := func(text, command string) {
		if command != "" {
			s.Suggestions = append(s.Suggestions, Suggestion{text, command})
		}
	}
	found := finding.Of(s)
	if claim, _ := found.Claim.(finding.Setups); len(claim.Rising) > 0 && len(s.Invalid) == 0 {
		highest, _ := strconv.Atoi(claim.Rising[0].Ahead) // a thread count
		found.MoreThreads = nextcommand.WithThreads(command, nextcommand.MoreThreads(highest))
		add("To go on with more threads:", found.MoreThreads)
	}
	add(l.resembling())
	unsuited := func(r *Run) bool { return !r.deployedHere() || r.inProcess() || r.Fsync == 0 }
	if command == "" || len(s.Ranking) == 0 || len(s.Invalid) > 0 || len(l.Faults) > 0 || slices.ContainsFunc(l.Runs, unsuited) {
		return
	}
	syncs := !slices.ContainsFunc(l.Runs, func(r *Run) bool {
		return r.Setup.Disk != "" || r.Setup.Fsync != "" || r.Guarantees.Durability != driver.DurableFsync
	})
	took := time.Duration(medianOf(l.Runs, func(r *Run) float64 { return float64(r.Fsync) }))
	if syncs && l.writes() && selection.Varies(l.Runs, "store") && took < hardware.FastestCloudDisk/2 {
		add(fmt.Sprintf("An fsync takes only %s here, and the order may change on a cloud disk. To test that:", format.Duration(took)),
			nextcommand.OnSlowerDisks(command))
	}
	cores, nodes := sharedCores(l.Runs), l.mostNodes()
	if each := hardware.CoresForEach(cores, nodes); each > 0 && selection.Varies(l.Runs, "nodes") && l.byCondition()[0].saturatesCores() {
		add("To give each node equally many cores at every cluster size:", nextcommand.WithNodeCores(command, each))
	}
}

func (l *Workload) writes() bool {
	return slices.ContainsFunc(sample.Ops(), func(op sample.Op) bool {
		return op.Writes() && slices.ContainsFunc(l.Parts, func(p Part) bool { return p.Op == op.String() })
	})
}

// resembling returns the emulation that resembles the one existing cluster or set of remote hosts
// of all runs. The command is empty if there is none, or if its disk was not measured.
func (l *Workload) resembling() (text, command string) {
	elsewhere := func(r *Run) bool {
		return r.Origin == nil && (r.Setup.External || hasRemoteNodes(r.Setup))
	}
	anyHere := slices.ContainsFunc(l.Runs, func(r *Run) bool { return !elsewhere(r) })
	if anyHere || len(selection.GroupBy(onePerConfiguration(l.Runs), "endpoints", selection.NodeHosts)) > 1 {
		return "", ""
	}
	disk := time.Duration(medianOf(l.Runs, func(r *Run) float64 {
		if latency := r.meanEvidence(metric.DiskLatency); latency > 0 || r.Setup.External {
			return latency
		}
		return hardware.DiskFromAppend(float64(r.Fsync))
	}))
	if disk == 0 {
		return "", ""
	}
	roundTrip := time.Duration(medianOf(l.Runs, func(r *Run) float64 { return r.meanEvidence(metric.RoundTrip) }))
	text = "These nodes have an estimated disk latency of " + format.Duration(disk)
	switch {
	case roundTrip > 0 && l.Runs[0].Setup.External:
		text += ". Their round-trip time is below " + format.Duration(roundTrip) + ", which includes connection setup, " +
			"so measure it with ping and add it as the distance"
		roundTrip = 0
	case roundTrip > 0:
		text += ", and a round trip between them took " + format.Duration(roundTrip)
	case l.mostNodes() > 1:
		text += ", and their round-trip time is unknown"
	}
	drivers := selection.ValuesOf(l.Runs, "store")
	for i, store := range drivers {
		drivers[i] = storename.Driver(store)
	}
	return text + ". To emulate that locally:", nextcommand.Resembling(drivers, l.mostNodes(), disk, roundTrip)
}
