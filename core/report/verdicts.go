package report

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// notSteady qualifies a verdict that rests on runs whose warm-up had not settled.
const notSteady = "some runs were not at steady state"

// finding is one comparison of a primary metric, to be put into a sentence.
type finding struct {
	subject        string // the operation or phase, with its series
	side, baseline string
	metric         comparison.Metric
	difference     stats.Difference
	confidence     float64
	margin         float64
	needed         int // repeats; 0 if unknown
	incomparable   string
	unsettled      bool
}

// String returns a sentence such as "set: b is 1.38× as fast as a (95 % CI 1.13 to 1.68)".
func (f finding) String() string {
	ratio, low, high := f.ratios()
	interval := fmt.Sprintf("%s CI %s to %s", format.Confidence(f.confidence), low, high)
	var text string
	switch f.difference.Decide(f.margin) {
	case stats.Different:
		text = f.different(ratio, interval)
	case stats.Equal:
		text = fmt.Sprintf("%s is equivalent to %s within %s (%s ratio %s, %s)", f.side, f.baseline, Margin(f.margin), f.metric.Name, ratio, interval)
	default:
		text = fmt.Sprintf("%s against %s is inconclusive (%s ratio %s, %s)", f.side, f.baseline, f.metric.Name, ratio, interval)
		if f.needed > 0 {
			text += "; " + repeatsNeeded(f.needed)
		}
	}
	if f.incomparable != "" {
		text += "; " + f.incomparable + ", so neither is called better"
	}
	if f.unsettled {
		text += "; " + notSteady
	}
	return f.subject + ": " + text
}

func (f finding) different(ratio, interval string) string {
	if f.metric.Name == string(workload.FigureThroughput) {
		return fmt.Sprintf("%s is %s× as fast as %s (%s)", f.side, ratio, f.baseline, interval)
	}
	text := fmt.Sprintf("%s has %s× the %s of %s (%s)", f.side, ratio, f.metric.Name, f.baseline, interval)
	switch {
	case f.incomparable != "":
		return text
	case f.difference.Low > 0 == (f.metric.Better == "higher"):
		return text + ", which is better"
	}
	return text + ", which is worse"
}

// ratios formats the effect and its interval as ratios. It uses enough decimals that
// rounding neither changes the verdict nor turns a small ratio into zero.
func (f finding) ratios() (ratio, low, high string) {
	const fewest, most = 2, 9
	d, decimals := f.difference, fewest
	for ; decimals < most; decimals++ {
		unit := math.Pow10(decimals)
		round := func(share float64) float64 { return math.Round(share*unit) / unit }
		rounded := stats.Difference{Low: round(d.Low), High: round(d.High)}
		if rounded.Decide(f.margin) == d.Decide(f.margin) && (d.Low <= -1 || (1+d.Low)*unit >= 10) {
			break
		}
	}
	write := func(share float64) string { return strconv.FormatFloat(max(0, 1+share), 'f', decimals, 64) }
	return write(d.Effect), write(d.Low), write(d.High)
}

// repeatsNeeded formats an estimate of stats.Difference.RepeatsToDecide.
func repeatsNeeded(n int) string {
	if n > stats.MostRepeats {
		return "needs over " + format.Count(stats.MostRepeats, "repeat")
	}
	return "needs about " + format.Count(n, "repeat")
}

// Verdicts returns one sentence for each comparison of the primary metric that has an interval.
//
// Deprecated: Use [comparison.Differences.Summarize].
func Verdicts(d *comparison.Differences) []string {
	var sentences []string
	for _, c := range d.Compared() {
		if !c.Primary || !c.Difference.Known() {
			continue
		}
		subject := c.Row.Name
		if series := selection.Name(d.Keys, c.Row.Values); series != "" {
			subject = series + ", " + subject
		}
		sentences = append(sentences, finding{
			subject: subject, side: d.Label(c.Side), baseline: d.Label(0), metric: c.Table.Metric, difference: *c.Difference,
			confidence: c.Confidence, margin: d.Margin, needed: c.RepeatsNeeded, incomparable: c.Incomparable(), unsettled: c.Unsettled,
		}.String())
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

// PrintVerdicts prints one sentence for each part that has an interval. It uses the
// intervals of the interim analyses, because fixed-sample intervals are not valid after
// early stopping.
func (d *Decisions) PrintVerdicts(w io.Writer) error { return printSentences(w, d.sentences()) }

func (d *Decisions) sentences() []string {
	var sentences []string
	_, common := NamesOf(d.Pairs)
	for _, pair := range d.Pairs {
		for _, look := range pair.Parts {
			if look.Difference == nil || !look.Difference.Known() {
				continue
			}
			metric, _ := comparison.FindMetric(look.Metric)
			f := finding{subject: look.Name, side: pair.B, baseline: pair.A, metric: metric, difference: *look.Difference,
				confidence: 1 - d.Level, margin: d.Margin, incomparable: pair.Incomparable, unsettled: pair.Unsettled}
			if pair.Both != common {
				f.subject = pair.Both + ", " + f.subject
			}
			sentences = append(sentences, f.String())
		}
	}
	return sentences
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
			if test := c.Difference.Test(); !slices.Contains(tests, test) {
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
	text := fmt.Sprintf("%s tested (%s); better or worse means that the interval excludes zero, equivalent that it lies within ±%s; p and the confidence level are corrected for the number of tests",
		format.Count(compared, "difference"), strings.Join(tests, ", "), Margin(margin))
	if len(primary) > 0 {
		text += fmt.Sprintf(", separately for the primary metric (%s)", strings.Join(primary, ", "))
	}
	if paired {
		text += "; a paired difference comes from the ratios within blocks, and need not equal the ratio of the medians"
	}
	return text
}
