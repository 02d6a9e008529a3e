package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file ranks the parts of a result for a page that has no room for all of them. The verdict and
// the most severe warnings have no rank, because they are always printed.

const (
	rankHeadline = iota
	rankFindings
	rankMainTable
	rankFurtherFindings
	rankNextStep
	rankTable
	rankBackground
)

func optional(rank int, block document.Block) document.Block {
	return document.Optional{Rank: rank, Full: block}
}

func optionalTable(rank int, block document.Block) document.Block {
	return document.Optional{Rank: rank, Full: block, Cut: true}
}

// shortenedNotice tells the reader how to see what a page had no room for.
func (t Terminal) shortenedNotice() document.Block {
	return document.IfShortened{Block: document.Paragraph("Shortened to fit the screen: add " + t.More + ", or select fewer runs.")}
}

// workloadSection lets the results of one of several workloads shrink to their headline. A workload
// that compares nothing, or is invalid, gives way to the others.
func workloadSection(s *comparison.Summary, several bool, full document.Block) document.Block {
	if !several {
		return full
	}
	rank := rankFindings
	if len(s.Ranking) == 0 || len(s.Invalid) > 0 {
		rank = rankNextStep
	}
	headline := document.Paragraph(s.Workload + ": " + qualifiedHeadline(s))
	return document.Optional{Rank: rank, Full: full, Short: optional(rankHeadline, headline)}
}

// searchSection lets the verdict of a search shrink if there are other workloads. The title may be empty.
func searchSection(c *comparison.Comparison, title string, v *comparison.FinalVerdict) document.Block {
	var heading document.Block
	if title != "" {
		heading = document.Heading(2, title)
	}
	if len(c.Workloads) == 1 {
		return document.Document{heading, verdictWithNotes(v)}
	}
	withoutTable := document.Document{verdictBlock(v), document.Facts(v.Notes...)}
	full := document.Document{heading, document.Optional{Rank: rankMainTable, Full: verdictWithNotes(v), Short: withoutTable}}
	if v == c.Verdict {
		return full
	}
	headline := document.Compact{heading, document.Sentences(v.Lines())}
	return document.Optional{Rank: rankMainTable, Full: full, Short: optional(rankHeadline, headline)}
}

// qualifiedHeadline returns the main finding with everything that limits its validity.
func qualifiedHeadline(s *comparison.Summary) string {
	parts := []string{s.Targets}
	if len(s.Invalid) > 0 {
		parts = append(parts, "Invalid result ["+merged(s.Invalid)[0].caveats[0].Code+"]. For reference only:")
	}
	parts = append(parts, s.Brief, stateFailover(s), phrase.If(!s.LikeForLike(), s.Guarantees), phrase.If(len(s.Changes) > 0, s.Basis))
	parts = append(parts, finding.Of(s).Qualifiers()...)
	return strings.Join(slices.DeleteFunc(parts, func(text string) bool { return text == "" }), " ")
}

// The size of the screen that the result of one workload should fit.
const (
	screenColumns = 80
	screenLines   = 30
)

// brevity says how much of a result is left to the full output. Each value includes those before it. What
// qualifies the headline is never left out: the other setups, the guarantees and the limits.
type brevity int

const (
	withoutSuggestions brevity = iota + 1 // the further experiments
	withoutThreads                        // the finding about threads
	withoutReplication                    // the finding about nodes
)
