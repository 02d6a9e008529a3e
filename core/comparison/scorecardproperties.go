package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
)

// addProperty adds a row of words, unless nothing is known about any column.
func (b *scoring) addProperty(row ScorecardRow, cell func(column int) ScorecardCell) {
	for i := range b.runs {
		row.Cells = append(row.Cells, cell(i))
	}
	if slices.ContainsFunc(row.Cells, func(c ScorecardCell) bool { return c.State != ScorecardNotMeasured }) {
		b.card.Rows = append(b.card.Rows, row)
	}
}

// addDataLoss adds a row for a write-only workload that cuts the power. In such a
// workload, verification fails if an acknowledged write is lost. The row covers all
// settings and includes failed runs, so that no loss is hidden.
func (b *scoring) addDataLoss(l *scoredLoad) {
	if slices.ContainsFunc(l.Parts, func(p Part) bool { return usageOf(p.Op) != usesWrites || watched(p.Op) }) {
		return
	}
	runs := b.byColumn(slices.DeleteFunc(countedRuns(l.selected), func(r *Run) bool {
		return !slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Action == "power" })
	}))
	b.addProperty(ScorecardRow{Group: scoreFaults, Name: "Data loss", Workload: l.Workload, Ref: l.Ref(), Conditions: "all runs"}, func(column int) ScorecardCell {
		return scoreChecks(runs[column], "none", "lost writes")
	})
}

func (b *scoring) addVerification() {
	b.addProperty(ScorecardRow{Group: scoreVerification, Name: "Verification", Conditions: "all workloads above"}, func(column int) ScorecardCell {
		return scoreChecks(b.runs[column], "passed", "failed")
	})
}

// scoreChecks summarizes the verification of runs. A sampled check does not count as a pass.
func scoreChecks(runs []*Run, passed, failed string) ScorecardCell {
	var held, sampled, violated []*Run
	for _, r := range runs {
		switch {
		case r.Verified == record.Violated:
			violated = append(violated, r)
		case r.Verified == record.Held && r.sample != nil:
			sampled = append(sampled, r)
		case r.Verified == record.Held:
			held = append(held, r)
		}
	}
	in := func(word string, n int) string {
		return fmt.Sprintf("%s in %s of %s", word, format.Integer(n), format.Count(len(runs), "run"))
	}
	switch {
	case len(violated) > 0:
		return ScorecardCell{State: ScorecardFailed, Text: in(failed, len(violated)), Runs: scoreRunIDs(violated)}
	case len(sampled) > 0:
		text := fmt.Sprintf("%s (%s only sampled)", in(passed, len(held)+len(sampled)), format.Integer(len(sampled)))
		return ScorecardCell{State: ScorecardMeasured, Text: text, Runs: scoreRunIDs(slices.Concat(held, sampled))}
	case len(held) > 0:
		return ScorecardCell{State: ScorecardMeasured, Text: in(passed, len(held)), Runs: scoreRunIDs(held)}
	}
	return scoreWithout(ScorecardNotMeasured)
}

// addGuarantees adds the guarantees that the plugins declared.
func (b *scoring) addGuarantees() {
	declare := func(name string, words func(*Run) string) {
		b.addProperty(ScorecardRow{Group: scoreVerification, Name: name}, func(column int) ScorecardCell {
			var all []string
			seen := map[declaration]bool{}
			for _, r := range b.runs[column] {
				if both := (declaration{r.Setup, r.Guarantees}); !seen[both] {
					seen[both], all = !b.ownReadMode(r), append(all, words(r))
				}
			}
			slices.Sort(all)
			all = slices.DeleteFunc(slices.Compact(all), func(w string) bool { return w == "" })
			if len(all) == 0 {
				return ScorecardCell{State: ScorecardNotMeasured, Text: "not known"}
			}
			return ScorecardCell{State: ScorecardDeclared, Text: strings.Join(all, " or ")}
		})
	}
	declare("Writes acknowledged", func(r *Run) string {
		if d := r.Guarantees.Durability; d == "" || d == driver.NotKnown {
			return ""
		}
		writes, _ := r.Guarantees.PromiseParts()
		return strings.TrimPrefix(writes, "writes acknowledged ")
	})
	declare("Reads", func(r *Run) string {
		return nameIf(slices.Contains(b.keys, readMode) || !b.ownReadMode(r), strings.TrimPrefix(string(r.reads()), driver.NotKnown))
	})
	if slices.ContainsFunc(b.loads, func(l *scoredLoad) bool { return len(l.Faults) > 0 }) {
		declare("Failure detection", func(r *Run) string { return r.Guarantees.FailureDetection })
	}
}

// scoreFeatures are the capabilities that a scorecard lists.
var scoreFeatures = []struct {
	name       string
	capability driver.Capability
}{
	{"Ephemeral keys", driver.CapabilityCreateEphemeral},
	{"Sequential keys", driver.CapabilityCreateSequential},
	{"Watches", driver.CapabilityWatch},
	{"Compare-and-set", driver.CapabilityCompareAndSet},
	{"Transactions", driver.CapabilityTransaction},
	{"Locks", driver.CapabilityEphemeralSequential},
}

// addCapabilities adds a row for each capability that some column used, declared or lacks.
func (b *scoring) addCapabilities() {
	used := make([]map[driver.Capability][]*Run, len(b.runs))
	for i := range used {
		used[i] = map[driver.Capability][]*Run{}
	}
	for _, l := range b.loads {
		for _, s := range l.Series {
			for _, o := range s.Operations {
				op, err := sample.ParseOp(o.Op)
				if err != nil || !o.Succeeded() {
					continue // an imported operation can have any name
				}
				of := used[b.column[o.Rows[0].Run]]
				for _, capability := range op.Needs() {
					if of[capability] == nil {
						of[capability] = runsOf(o.Rows)
					}
				}
			}
		}
	}
	for _, f := range scoreFeatures {
		b.addProperty(ScorecardRow{Group: scoreCapabilities, Name: f.name}, func(column int) ScorecardCell {
			runs := used[column][f.capability]
			switch {
			case runs != nil && f.capability == driver.CapabilityWatch && runs[0].Guarantees.WatchCoalesces:
				return ScorecardCell{State: ScorecardMeasured, Text: "yes, may skip changes", Runs: scoreRunIDs(runs)}
			case runs != nil:
				return ScorecardCell{State: ScorecardMeasured, Text: "yes", Runs: scoreRunIDs(runs)}
			case b.lacks(column)(f.capability):
				return scoreWithout(ScorecardNotSupported)
			}
			declaring := slices.IndexFunc(b.runs[column], func(r *Run) bool { return slices.Contains(r.Capabilities, string(f.capability)) })
			switch {
			case declaring >= 0 && f.capability == driver.CapabilityWatch && b.runs[column][declaring].Guarantees.WatchCoalesces:
				return ScorecardCell{State: ScorecardDeclared, Text: "yes, may skip changes"}
			case declaring >= 0:
				return ScorecardCell{State: ScorecardDeclared, Text: "yes"}
			}
			return scoreWithout(ScorecardNotMeasured)
		})
	}
}

// lacks returns a function that reports whether a column lacks a capability. This is the
// case if the setup declared the capability as missing, or if the plugin's list of
// capabilities omits it.
func (b *scoring) lacks(column int) func(driver.Capability) bool {
	return func(c driver.Capability) bool {
		return slices.ContainsFunc(b.runs[column], func(r *Run) bool {
			return slices.Contains(r.Guarantees.Lacks, c) || r.Capabilities != nil && !slices.Contains(r.Capabilities, string(c))
		})
	}
}
