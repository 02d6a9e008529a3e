package report

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/pooledvariance"
)

// Verdicts returns the conclusion about the primary metric, or nothing if no difference in it has
// an interval.
//
// Deprecated: Use [comparison.Differences.Summarize].
func Verdicts(d *comparison.Differences) []string {
	if !slices.ContainsFunc(d.Compared(), func(c comparison.Compared) bool { return c.Primary && c.Difference.Known() }) {
		return nil
	}
	s := d.Summarize()
	sentences := slices.Clone(s.Sentences)
	if !s.LikeForLike() {
		sentences = append(sentences, s.Guarantees)
	}
	for _, c := range s.Invalid {
		sentences = append(sentences, c.String())
	}
	if s.Caveat != nil {
		sentences = append(sentences, s.Caveat.String())
	}
	return sentences
}

// PrintVerdicts prints the Verdicts of judged differences. If the comparison has several
// workloads, each sentence begins with its workload.
//
// Deprecated: [Terminal.Print] prints the conclusion.
func PrintVerdicts(w io.Writer, all []*comparison.Differences, c *comparison.Comparison) error {
	var sentences []string
	for _, d := range all {
		for _, text := range Verdicts(d) {
			if len(c.Workloads) > 1 {
				text = d.Ref + ", " + text
			}
			sentences = append(sentences, text)
		}
	}
	return printSentences(w, sentences)
}

// PrintVerdicts prints the latest interim analysis of each pair that has had one.
//
// Deprecated: [Terminal.PrintDecided] prints the conclusion.
func (d *Decisions) PrintVerdicts(w io.Writer) error {
	var lines []string
	names, _ := NamesOf(d.Pairs)
	for i, pair := range d.Pairs {
		if slices.ContainsFunc(pair.Parts, func(look comparison.Look) bool { return look.Difference != nil }) {
			lines = append(lines, Looked(names[i], pair))
		}
	}
	return printSentences(w, lines)
}

func printSentences(w io.Writer, sentences []string) error {
	if len(sentences) == 0 {
		return nil
	}
	_, err := fmt.Fprintf(w, "\n%s\n", strings.Join(sentences, "\n"))
	return err
}

// Judged describes the tests and corrections that were applied to the differences.
func Judged(all []*comparison.Differences) string {
	var tests, primary []string
	compared, paired, margin := 0, false, 0.0
	for _, d := range all {
		for _, c := range d.Compared() {
			if math.IsNaN(c.Adjusted) {
				continue
			}
			compared, paired, margin = compared+1, paired || c.Difference.Paired, d.Margin
			test := cmp.Or(c.Test, c.Difference.Test())
			if !slices.Contains(tests, test) {
				tests = append(tests, test)
			}
			if c.Primary && !slices.Contains(primary, c.Table.Name) {
				primary = append(primary, c.Table.Name)
			}
		}
	}
	if compared == 0 {
		return "nothing could be judged"
	}
	rule := "better or worse means that the interval excludes zero, equivalent that it lies within ±%s; " +
		"p and the confidence level are corrected for the number of tests"
	if slices.Contains(tests, pooledvariance.Test) {
		rule = "better or worse means that p is at most 0.05, equivalent that the interval lies within ±%s; p is corrected for the number of tests"
	}
	text := fmt.Sprintf("%s tested (%s); "+rule, format.Count(compared, "difference"), strings.Join(tests, ", "), Margin(margin))
	if len(primary) > 0 {
		text += fmt.Sprintf(", separately for the primary metric (%s)", strings.Join(primary, ", "))
	}
	if paired {
		text += "; a paired difference comes from the ratios within blocks, and need not equal the ratio of the values"
	}
	return text
}
