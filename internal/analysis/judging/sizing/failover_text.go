package sizing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// DescribeFailure returns the failure as in "the leader crashes".
func DescribeFailure(f targetcheck.LeaderFailure) string {
	return finding.StateFailure(f == LeaderSilence)
}

// Failovers names the embedded field of a [Candidate] that has its findings about failures of the leader.
type Failovers = finding.Failing

// withSettings names a candidate without its size, given a name of its store.
func (c *Candidate) withSettings(store string) string {
	return store + format.If(c.Settings != "", " ("+c.Settings+")")
}

// NameWithoutSize identifies the store and its settings.
func (c *Candidate) NameWithoutSize() string { return c.withSettings(c.Store) }

// Variant is equal for the candidates that differ only in their size.
func (c *Candidate) Variant() string { return format.JoinNames(c.NameWithoutSize(), c.Version) }

// FailoverExamples returns, for each store and its settings, the smallest cluster whose clients were
// observed in a failover. The size matters little to a failover, and a larger cluster is likelier to
// overload this machine.
func (s *Sizing) FailoverExamples() (examples []*Candidate) {
	for _, c := range s.Candidates {
		i := slices.IndexFunc(examples, func(other *Candidate) bool { return other.Variant() == c.Variant() })
		switch {
		case !slices.ContainsFunc(c.Outages, func(o targetcheck.Outage) bool { return o.Clients != nil }):
		case i < 0:
			examples = append(examples, c)
		case c.Nodes < examples[i].Nodes:
			examples[i] = c
		}
	}
	return examples
}

// FailoverFinding returns the effects of the leader's failures on the candidates of [Sizing.FailoverExamples].
func (s *Sizing) FailoverFinding() (found finding.LeaderFailures) {
	for _, c := range s.FailoverExamples() {
		found.Stores = append(found.Stores, c.Failures())
	}
	return found
}

// StateNoFailover returns a sentence for each store that does not fail over by itself.
func (s *Sizing) StateNoFailover() (sentences []string) {
	for _, c := range s.Candidates {
		sentence := finding.StateNoFailover(c.StoreLabel()) + "."
		if c.noFailover && !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return sentences
}

// Failures returns how the candidate recovered from a crashed and from a silent leader.
func (c *Candidate) Failures() finding.FailingStore {
	store := finding.FailingStore{Name: c.Variant(), Crash: c.recovery(LeaderCrash), Silence: c.recovery(LeaderSilence)}
	store.Label = c.withSettings(c.StoreLabel())
	store.Survives = c.survivesFailure()
	if store.Crash == nil && store.Silence == nil {
		return store
	}
	r := c.Runs[0]
	store.Setting = r.Guarantees.FailureDetection
	store.Detection = r.Guarantees.FailureTimeout
	store.Timeout = r.Setup.Timeout
	store.Disturbed = slices.ContainsFunc(validResults(c.Results()), (*Candidate).disturbedFailover)
	if option := r.Guarantees.FailureDetectionOption; option != "" {
		store.Option = c.Store + "." + option + "=" + r.Setup.Options[option]
	}
	return store
}

func (c *Candidate) recovery(failure targetcheck.LeaderFailure) *finding.Recovery {
	o := c.WorstOutage(failure)
	if o == nil || o.Clients == nil {
		return nil
	}
	r := &finding.Recovery{
		Store:          finding.Wait{Time: o.Duration, AtLeast: o.AtLeast},
		Clients:        finding.Wait{Time: o.Clients.Back, AtLeast: o.Clients.AtLeast},
		Failed:         o.Clients.Failed,
		WithoutReads:   o.Clients.WithoutReads,
		Members:        o.Clients.Members,
		MembersLost:    o.Clients.MembersLost,
		SessionTimeout: o.SessionTimeout,
	}
	adapters := c.adapters()
	r.Adapters = make([]*finding.Library, len(adapters))
	for i, repeat := range c.Outages {
		if repeat.Failure != failure {
			continue
		}
		r.Repeats++
		r.Library = r.Library.Repeated(libraryFinding(i, repeat.Library))
		r.Remedied = r.Remedied.Repeated(libraryFinding(i, repeat.Remedied))
		r.LibraryError = cmp.Or(r.LibraryError, repeat.LibraryError)
		r.RemedyError = cmp.Or(r.RemedyError, repeat.RemedyError)
		for n, name := range adapters {
			r.Adapters[n] = r.Adapters[n].Repeated(c.adapterFinding(i, name))
		}
		r.Frozen = r.Frozen || failure == LeaderSilence && !repeat.PacketsDropped
		r.LeaderAccepted = r.LeaderAccepted || repeat.LeaderAccepted
		r.Loopback = r.Loopback || repeat.Loopback
	}
	r.Store.NoFailover = c.noFailover
	r.Clients.NoFailover = c.noFailover
	for _, l := range append([]*finding.Library{r.Library, r.Remedied}, r.Adapters...) {
		if l != nil {
			l.Back.NoFailover = c.noFailover
		}
	}
	c.spanRecoveries(r, failure)
	return r
}

// libraryFinding converts the clients of one of a candidate's outages. They may be nil.
func libraryFinding(outage int, l *targetcheck.LibraryImpact) *finding.Library {
	if l == nil {
		return nil
	}
	return &finding.Library{
		Outage:      outage,
		Name:        l.Name,
		Settings:    l.Settings,
		Remedy:      l.Remedy,
		RemedyName:  failover.NameRemedy(l.RemedyOption),
		Caveat:      format.If(!slices.Contains(withdrawnCaveats, l.Caveat), l.Caveat),
		Rate:        l.Rate,
		Repeats:     1,
		Back:        finding.Wait{Time: l.Back, AtLeast: l.AtLeast},
		Failed:      l.Failed,
		Members:     l.Members,
		MembersLost: l.MembersLost,
	}
}

// FailoverAdvice returns the sentences on the settings that govern the failovers of a pooled experiment.
func (s *Sizing) FailoverAdvice() []string { return s.FailoverFinding().Advice() }

// FailoverNotes returns the sentences that complete [Sizing.Failovers] on a chart.
func (s *Sizing) FailoverNotes() []string {
	found := s.FailoverFinding()
	for i := range found.Stores {
		found.Stores[i].Option = "" // an audience needs only the setting
	}
	return found.Advice()
}

// formatBothOutages returns the longest outages after a crash and after silence, as in "1.2/13 s".
func (c *Candidate) formatBothOutages() string {
	var both []string
	for _, failure := range leaderFailures {
		text := "–"
		if o := c.WorstOutage(failure); o != nil {
			wait := finding.Wait{Time: o.Duration, AtLeast: o.AtLeast}
			if r := c.recovery(failure); r != nil {
				wait = r.Store
			}
			text = wait.Brief()
		}
		both = append(both, text)
	}
	return strings.Join(both, "/") + " s"
}

// failoverDetails says which failures did not meet a target, or could not be measured.
func (c *Candidate) failoverDetails() (details []string) {
	if c.Nodes == 1 && len(c.targetedFailures) > 0 && !c.Runs[0].Setup.External {
		return []string{"a single node has no failover"}
	}
	for _, failure := range leaderFailures {
		cause := c.failoverWarning(failure, preventsFailover).Message
		for i, r := range c.Failover {
			if c.judgedFailures[i] == failure && (r.Result == StepFail || r.Result != StepPass && cause == "") {
				cause = r.Cause
			}
		}
		if cause == "" && c.canFail(failure) && slices.Contains(c.unjudgedFailures(), failure) {
			cause = "the outage is unknown, because no run has measured it"
		}
		if cause != "" {
			details = append(details, "when "+DescribeFailure(failure)+", "+cause)
		}
	}
	return details
}

func preventsFailover(w record.Warning) bool {
	return w.Code == warning.FaultSkipped.Code || w.Code == warning.FaultFailed.Code || w.Code == warning.RecoveryUnmeasured.Code
}

func (c *Candidate) outageDoubts() (doubts []string) {
	if c.noFailover { // its outages claim no time
		return nil
	}
	if slices.ContainsFunc(c.Outages, func(o targetcheck.Outage) bool { return o.AtLeast }) {
		doubts = append(doubts, "writes did not resume while the old leader was down")
	}
	if slices.ContainsFunc(c.Outages, func(o targetcheck.Outage) bool { return o.IsTimeout }) {
		doubts = append(doubts, "a failover lasted as long as the operation timeout, so it may reflect that timeout rather than the store")
	}
	if c.pooled != nil && slices.ContainsFunc(validResults(c.Results()), (*Candidate).disturbedFailover) {
		doubts = append(doubts, "a busy machine may have prolonged a failover")
	}
	return doubts
}

// FormatOutages returns the range of the outages in seconds, as in "1.2–1.9 s". For a pooled experiment, it
// returns the longest after a crash and the longest after silence, as in "1.2/13 s".
func (c *Candidate) FormatOutages() string {
	if c.noFailover {
		return finding.NoFailoverCell
	}
	if len(c.Outages) == 0 {
		return "–"
	}
	if c.pooled != nil {
		return c.formatBothOutages()
	}
	return c.formatOutageRange()
}

func (c *Candidate) formatOutageRange() string {
	byDuration := func(a, b targetcheck.Outage) int { return cmp.Compare(a.Duration, b.Duration) }
	shortest, longest := slices.MinFunc(c.Outages, byDuration), slices.MaxFunc(c.Outages, byDuration)
	seconds := func(o targetcheck.Outage) string {
		return strings.TrimSuffix(finding.Wait{Time: o.Duration}.String(), " s")
	}
	switch {
	case slices.ContainsFunc(c.Outages, func(o targetcheck.Outage) bool { return o.AtLeast }):
		return "> " + seconds(longest) + " s"
	case seconds(shortest) == seconds(longest):
		return seconds(longest) + " s"
	}
	return seconds(shortest) + "–" + seconds(longest) + " s"
}
