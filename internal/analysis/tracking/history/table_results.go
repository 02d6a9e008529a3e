package history

import (
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Measurement is what one experiment found about one workload. An import has a result for each of its sessions.
type Measurement struct {
	Experiment int64
	Started    time.Time
	Paired     bool   // its sides took turns
	Invalid    string // the code of a warning that invalidates it
	Incomplete bool   // some of its runs failed or did not finish
	// Failures states the highest rate of failed requests that no fault explains, as a clause.
	Failures string
	// Cases starts with those of the main setup. It is empty for a sizing, and if no run has a result.
	Cases      []Case
	Candidates []Candidate

	Workload string        // name@version
	Metric   metric.Metric // the primary metric
	// Settings holds the parameters and dimensions that all its runs share, by selection key. Results
	// with other settings answer another question, and get another table.
	Settings map[string]string
	Runs     []int64
	// InvalidRuns holds the message of the warning that invalidates a run's series, by the run's ID.
	InvalidRuns map[int64]string

	// The remaining fields describe a sizing.
	Question   string   // without its targets; it takes the place of Settings in choosing a table
	Load       string   // the sentences on its load, targets and hardware
	Doubts     []string // about single candidates
	Violated   bool
	OfBaseline bool // it is in the archive that another is compared with
}

// Name returns the experiment's number for a reader. That of a baseline has an asterisk, because both archives may use it.
func (r *Measurement) Name() string {
	return strconv.FormatInt(r.Experiment, 10) + format.If(r.OfBaseline, "*")
}

// Setup is the conditions under which sides are compared.
type Setup struct {
	Nodes    int // 0 if unknown, or if each side has its own
	Threads  int
	Settings string // the other settings that vary within the experiment
}

// Operation is an operation, or a phase if the metric covers all of its operations.
type Operation struct {
	Phase string
	Group string
	Op    string
	Name  string // for people, such as "writes"
}

// Is reports whether two operations are the same, whatever their names.
func (o Operation) Is(other Operation) bool {
	return o.Phase == other.Phase && o.Group == other.Group && o.Op == other.Op
}

// Case compares the sides in one operation of one setup. A side is a store, or a named setup of one store.
type Case struct {
	Setup
	Operation
	Values []Value
	Leads  []Lead
	Once   bool // see design.RunTerms.Once
}

// Value is the primary metric and the p99 of one side.
type Value struct {
	Subject
	Estimate stats.Estimate
	P99      stats.Estimate // of the slowest operation, if the case has several
}

// Subject is a side or a candidate, as it was measured.
type Subject struct {
	Side    string
	Store   string
	Version string // without the store's name
	// Conditions holds the version, the options, the labels and the machine, by selection key.
	Conditions map[string]string
	RunID      int64           // the source of the conditions, or 0
	Names      storename.Names // of its experiment
}

// Label returns the side's name for a reader.
func (s Subject) Label() string { return s.Names.Series(s.Side) }

// Lead is the ratio of two sides, as the experiment's own answer gives it.
type Lead struct {
	Ahead, Behind string
	Ratio         finding.Ratio // at least 1
	Incomparable  bool          // the sides are not like for like
	// UnequalPremise means that only a session timeout or the storage of locks sets the sides apart. Histories ignore that.
	UnequalPremise bool
}

// Candidate is one store and size of a sizing. Its side is its name, such as "etcd (3 nodes)".
type Candidate struct {
	Subject
	Nodes  int
	Result string // as in the sizing's own JSON document
	// Measure names the first target's metric, and Value is its value at the stated load.
	Measure  string
	Value    *float64
	Headroom *float64 // the largest multiple of the load that passed
	MissedAt *float64 // the next multiple, if it failed
	Crash    *Outage
	Silence  *Outage
	// Clients is the longest time until the clients of the store's own library were back, after either failure.
	Clients  *Outage
	Targets  string // as they were given
	Failures finding.FailingStore

	Metrics []CandidateMetric // those that are known, beginning with the targets
	Setup   string            // such as "3 nodes"
	Run     KeyedRun          // the source of its conditions, if it has any
	Judged  bool              // its result at the stated load says something about the store
	// TellsHeadroom is false if the machine set the headroom, or if only the stated load was measured.
	TellsHeadroom bool
	// Cells holds the same figures as the sizing's own table prints them.
	Cells CandidateCells
}

// CandidateMetric is a result of a candidate at the stated load, or in a failover.
type CandidateMetric struct {
	Name    string // such as "p99"
	Metric  string // its name in the registry, if it has one
	Unit    metric.Unit
	Value   float64
	AtLeast bool
	Text    string
	Remark  string   // ends a clause about it
	Limit   *float64 // of its target, or nil
	Main    bool     // the table of candidates has it, so it is shown even if it did not move
}

// Metric returns the metric with a name, or nil if it is unknown.
func (c *Candidate) Metric(name string) *CandidateMetric {
	i := slices.IndexFunc(c.Metrics, func(m CandidateMetric) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return &c.Metrics[i]
}

// Candidate returns the candidate of a side, or nil.
func (r *Measurement) Candidate(side string) *Candidate {
	i := slices.IndexFunc(r.Candidates, func(c Candidate) bool { return c.Side == side })
	if i < 0 {
		return nil
	}
	return &r.Candidates[i]
}

// Outage is the longest time for which a store was down after one kind of failure of its leader.
type Outage struct {
	Duration time.Duration
	AtLeast  bool
}

// CandidateCells is a candidate's row in a table.
type CandidateCells struct{ Meets, Headroom, Failover, Cores, Memory string }

// Case returns a case of the result. It is empty if the result lacks it.
func (r *Measurement) Case(setup Setup, op Operation) Case {
	i := slices.IndexFunc(r.Cases, func(c Case) bool { return c.Setup == setup && c.Is(op) })
	if i < 0 {
		return Case{}
	}
	return r.Cases[i]
}

// Value returns the estimate of a side. Its N is 0 if the side has none.
func (c Case) Value(side string) stats.Estimate {
	for _, v := range c.Values {
		if v.Side == side {
			return v.Estimate
		}
	}
	return stats.Estimate{}
}

// Lead returns how many times better one side is than another. The ratio is not known if the case has none.
func (c Case) Lead(side, other string) finding.Ratio {
	for _, l := range c.Leads {
		if l.Ahead == side && l.Behind == other {
			return l.Ratio
		}
		if l.Ahead == other && l.Behind == side {
			return l.Ratio.Inverse()
		}
	}
	return finding.Ratio{}
}

// subjects returns the candidates, or the sides that have a value in a setup.
func (r *Measurement) subjects(setup Setup) (all []Subject) {
	for _, c := range r.Candidates {
		all = append(all, c.Subject)
	}
	for _, c := range r.Cases {
		if c.Setup != setup {
			continue
		}
		for _, v := range c.Values {
			if !slices.ContainsFunc(all, func(s Subject) bool { return s.Side == v.Side }) {
				all = append(all, v.Subject)
			}
		}
	}
	return all
}

func (r *Measurement) isEmpty() bool { return len(r.Cases)+len(r.Candidates) == 0 }
