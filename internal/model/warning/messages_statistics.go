package warning

// Warnings about repeats and confidence intervals, which are computed when runs are compared. They are not archived.
var (
	FewRepeats = define(Kind{
		Code: "few-repeats", Scope: operation, Severity: caution,
		Prominence: Stated,
		Template: "too few repeats for {interval}: {repeats} of the {needed} needed[ in {short} of {results} results][; " +
			"the range of the runs is shown instead, with {confidence} confidence]",
		Meaning: "A 95 % confidence interval needs 4 runs for a geometric mean, and 6 for a median. " +
			"With 5 runs, the range from minimum to maximum is shown with a median instead. " +
			"The intervals of geometric means and their ratios assume normal noise, which a note says if there are fewer than 6 runs.",
		Effect: "The run-to-run variation is unknown, so differences may be noise.",
		Remedy: "Run at least 6 repeats.",
	})
	Extended = define(Kind{
		Code: "extended", Scope: run, Severity: note,
		Template: "the experiment was extended after a verdict at {repeats} repeats, so the intervals of differences are wider",
		Meaning:  "Repeats were added to an experiment that already had enough for a verdict.",
		Effect: "Every verdict is a chance of a false positive. " +
			"To keep the total chance at 5 %, later verdicts use confidence levels above 95 %, so they need more repeats.",
		Remedy: "None is needed. An experiment that is planned with all its repeats has narrower intervals.",
	})
	ExtensionCutShort = define(Kind{
		Code: "extension-cut-short", Scope: run, Severity: note,
		Template: "the extension has not reached its {planned} planned repeats, so the intervals of differences are wider",
		Meaning:  "Repeats were added to an experiment with `--resume` and `--repeat`, and not all of them have run.",
		Effect: "You may have stopped because of the results so far. " +
			"benchctl therefore counts every added repeat as another chance of a false verdict, and widens the intervals to compensate.",
		Remedy: "If a result is inconclusive, resume the experiment with the planned number of repeats.",
	})
	Drift = define(Kind{
		Code: "drift", Scope: run, Severity: caution,
		Template: "performance drifted: all series were {fraction} faster in one repeat than in another, which widens the confidence intervals",
		Meaning:  "At least 4 series sped up and slowed down together by 20 % or more, over at least 3 repeats (Friedman test).",
		Effect:   "Absolute values are unstable. Differences within a repeat are affected less.",
		Remedy:   "Use a quieter machine, or paired runs.",
	})
	FewTailSamples = define(Kind{
		Code: "few-tail-samples", Scope: operation, Severity: note,
		Template: "a {percentile} from {samples} samples of {ops} lies between the true {low} and {high} in 95 % of runs[ (one of {cases} such results)]",
		Meaning: "A latency percentile that is a primary metric, or that you requested, has too few samples. " +
			"For example, with fewer than about 800 samples, the reported p99 may really be the p98 or lower.",
		Effect: "The percentile varies widely between runs, and can understate the tail.",
		Remedy: "Lengthen the phase, or use a lower percentile.",
	})
	NotInterleaved = define(Kind{
		Code: "not-interleaved", Scope: run, Severity: caution,
		Prominence: Stated,
		Template:   "{baseline} and {side} were not run in the same repeats, so the difference includes any drift of the machine",
		Meaning:    "The sides come from different experiments or repeats.",
		Effect:     "A change in the machine's speed looks like a difference between the sides.",
		Remedy:     "Run both sides in one experiment.",
	})
	ReusedClusters = define(Kind{
		Code: "reused-clusters", Scope: run, Severity: note,
		Template: "clusters were reused, so a median has one repeat for each cluster, not for each run; this affects {series}",
		Meaning: "Runs on one cluster share its leader, data and process history, so they are not independent repeats. " +
			"benchctl combines them into one value, their median, and then takes the median over the clusters.",
		Effect: "A median needs 6 clusters for a 95 % confidence interval. " +
			"Sides that ran on the same cluster are still compared, but the verdict holds only for that cluster.",
		Remedy: "Run without `--reuse-clusters`.",
	})
	FewClusters = define(Kind{
		Code: "few-clusters", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "no verdict on {sides} against {baseline}: clusters were reused, and all runs on one cluster count as one repeat",
		Meaning: "Each side ran on its own clusters, and had too few of them for a verdict. " +
			"One cluster can be consistently faster than another with the same setup.",
		Effect: "A difference between the sides may be only a chance difference between their clusters. More runs on the same clusters do not help.",
		Remedy: "Run without `--reuse-clusters`.",
	})
	StoppedEarly = define(Kind{
		Code: "stopped-early", Scope: run, Severity: note,
		Template: "the experiment could stop early, and ran {repeats} of at most {most} repeats; " +
			"the intervals of medians and secondary metrics do not allow for that",
		Meaning: "With `--until-decided`, the results decide the number of repeats. Only the tests of the primary metric are corrected for that.",
		Effect:  "The other intervals may be too narrow.",
		Remedy:  "To judge another metric, run a fixed number of repeats.",
	})
	UncorrectedStopping = define(Kind{
		Code: "uncorrected-stopping", Scope: run, Severity: caution,
		Prominence: Essential,
		Template:   "the verdict on {sides} against {baseline} does not allow for early stopping, because these are not the runs that the experiment tested",
		Meaning: "An experiment with `--until-decided` stops once its results are decided, and its verdicts are corrected for that. " +
			"The correction does not apply here, because the selection omits some of its runs, adds other runs, " +
			"or compares two sides that the experiment did not compare.",
		Effect: "A false verdict is more likely than the confidence level says.",
		Remedy: "Select the whole experiment and nothing else, or run a fixed number of repeats.",
	})
)
