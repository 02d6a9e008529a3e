package deck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/text/format"
)

// describeLoad returns the size of the load behind a source's rows.
func describeLoad(r *conclusion.Review, source *conclusion.ReviewSource) string {
	if source.Sizing {
		s := source.Workload.NewestSizing().Verdict.Sizing
		return format.JoinNames(finding.StateLoad(s.Writes, s.Reads), s.Emulated)
	}
	main := source.Shown.Copy()
	main.Runs = nil
	for _, s := range main.Series {
		main.Runs = append(main.Runs, s.Rows[0].Run)
	}
	stated := condition.OfSource(r, source)
	size := cmp.Or(condition.Of(main).Phrase(condition.Nodes, condition.Threads), stated.Phrase(condition.Nodes, condition.Threads))
	return format.JoinNames(size, stated.Phrase(condition.Connections, condition.Coordination, condition.Mix, condition.Values, condition.Emulated))
}

// describeRaised says which load a sizing measured in place of the one that describeLoad names, or returns "".
func describeRaised(source *conclusion.ReviewSource) string {
	if !source.Sizing {
		return ""
	}
	s := source.Workload.NewestSizing().Verdict.Sizing
	return format.If(s.RaisedWrites+s.RaisedReads > 0, finding.StateRaised(s.RaisedWrites, s.RaisedReads))
}

// kindsOfLoad returns the conditions that describeLoad states.
func kindsOfLoad(source *conclusion.ReviewSource) []condition.Kind {
	if source.Sizing {
		return []condition.Kind{condition.Emulated}
	}
	return []condition.Kind{condition.Mix, condition.Values, condition.Emulated}
}

func failuresOf(source *conclusion.ReviewSource) finding.LeaderFailures {
	if !source.Sizing || source.Workload == nil || source.Shown == nil {
		return finding.LeaderFailures{}
	}
	return finding.FailuresOf(source.Workload.NewestSizing().Verdict.Sizing.FailoverExamples())
}

func countAdapters(sources []*conclusion.ReviewSource) (count int) {
	for _, source := range sources {
		for _, line := range failuresOf(source).Lines(true) {
			if line.Adapter != "" {
				count++
			}
		}
	}
	return count
}

// describeRepeats says how often a sizing's failures were measured, or returns "".
func describeRepeats(source *conclusion.ReviewSource) string {
	failures := failuresOf(source)
	repeats := failures.Repeats()
	return format.If(repeats != "", failures.WithLoopback(format.Capitalize(repeats)+failures.LibraryRate())+".")
}

// footerOf states a condition for the whole slide only if every source has it, and otherwise for its own rows.
// The subtitle has the load of one source.
func footerOf(r *conclusion.Review, sources []*conclusion.ReviewSource, inSubtitle *conclusion.ReviewSource) (sentences []string) {
	if len(sources) == 0 {
		return nil
	}
	conditionsOf := func(source *conclusion.ReviewSource) condition.Statement {
		if countAdapters(sources) > 0 {
			return condition.OfSource(r, source).WithAdapters()
		}
		return condition.OfSource(r, source)
	}
	common := conditionsOf(sources[0])
	if len(sources) == 1 && sources[0] == inSubtitle {
		return common.Footer(kindsOfLoad(inSubtitle)...)
	}
	emulated := false
	for _, source := range sources {
		own := conditionsOf(source)
		common = common.Without(common.Without(own))
		emulated = emulated || own.Only(condition.Emulated) != nil
	}
	for _, source := range sources {
		own := conditionsOf(source).Without(common)
		load := describeLoad(r, source)
		native := !slices.ContainsFunc(source.Shown.Runs, func(r *comparison.Run) bool { return r.Setup.Disk+r.Setup.Fsync+r.Setup.Distance != "" })
		texts := []string{format.If(source != inSubtitle, load), format.If(native && emulated, "no emulation")}
		texts = []string{format.JoinNames(append(texts, own.LoadBeyond(kindsOfLoad(source)...)...)...)}
		texts = append(texts, own.Texts(condition.Origin)...)
		texts = append(texts, own.Texts(condition.Version, condition.Settings, condition.Members, condition.Reads,
			condition.Placement, condition.Memory, condition.Clients, condition.Tuning)...)
		text := strings.TrimPrefix(strings.Join(texts, "; "), "; ")
		subject := condition.ReviewSubject(source)
		if slices.ContainsFunc(r.Sources, func(other *conclusion.ReviewSource) bool { return other != source && other.Sizing == source.Sizing }) {
			subject = fmt.Sprintf("Experiment %d", source.Experiment)
		}
		if text != "" {
			sentences = append(sentences, subject+": "+text+".")
		}
	}
	return append(common.Footer(), sentences...)
}
