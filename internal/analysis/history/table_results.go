package history

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Measurement is what one experiment found about one workload. An import has a result for each of its sessions.
type Measurement struct {
	Experiment int64     `json:"experiment"`
	Started    time.Time `json:"started"`
	Paired     bool      `json:"paired,omitempty"`     // its sides took turns
	Invalid    string    `json:"invalid,omitempty"`    // the code of a warning that invalidates it
	Incomplete bool      `json:"incomplete,omitempty"` // some of its runs failed or did not finish
	// Failures states the highest rate of failed requests that no fault explains, as a clause.
	Failures string `json:"failures,omitempty"`
	// Cases starts with those of the main setup. It is empty for a sizing, and if no run has a result.
	Cases      []Case      `json:"cases,omitempty"`
	Candidates []Candidate `json:"candidates,omitempty"`

	Workload string        `json:"-"` // name@version
	Metric   metric.Metric `json:"-"` // the primary metric
	// Settings holds the parameters and dimensions that all its runs share, by selection key. Results
	// with other settings answer another question, and get another table.
	Settings map[string]string `json:"-"`
	Runs     []int64           `json:"-"`
	// InvalidRuns holds the message of the warning that invalidates a run's series, by the run's ID.
	InvalidRuns map[int64]string `json:"-"`

	// The remaining fields describe a sizing.
	Question   string   `json:"-"` // without its targets; it takes the place of Settings in choosing a table
	Load       string   `json:"-"` // the sentences on its load, targets and hardware
	Doubts     []string `json:"-"` // about single candidates
	Violated   bool     `json:"-"`
	OfBaseline bool     `json:"-"` // it is in the archive that another is compared with
}

// Name returns the experiment's number for a reader. That of a baseline has an asterisk, because both archives may use it.
func (r *Measurement) Name() string {
	return strconv.FormatInt(r.Experiment, 10) + format.If(r.OfBaseline, "*")
}

// Setup is the conditions under which sides are compared.
type Setup struct {
	Nodes    int    `json:"nodes,omitempty"` // 0 if unknown, or if each side has its own
	Threads  int    `json:"threads,omitempty"`
	Settings string `json:"settings,omitempty"` // the other settings that vary within the experiment
}

// Operation is an operation, or a phase if the metric covers all of its operations.
type Operation struct {
	Phase string `json:"phase"`
	Group string `json:"group,omitempty"`
	Op    string `json:"op,omitempty"`
	Name  string `json:"name"` // for people, such as "writes"
}

// Is reports whether two operations are the same, whatever their names.
func (o Operation) Is(other Operation) bool {
	return o.Phase == other.Phase && o.Group == other.Group && o.Op == other.Op
}

// Case compares the sides in one operation of one setup. A side is a store, or a named setup of one store.
type Case struct {
	Setup
	Operation
	Values []Value `json:"values"`
	Leads  []Lead  `json:"leads,omitempty"`
	Once   bool    `json:"-"` // see design.RunTerms.Once
}

// Value is the primary metric and the p99 of one side.
type Value struct {
	Subject
	Estimate stats.Estimate `json:"estimate"`
	P99      stats.Estimate `json:"p99,omitzero"` // of the slowest operation, if the case has several
}

// Subject is a side or a candidate, as it was measured.
type Subject struct {
	Side    string `json:"side"`
	Store   string `json:"store"`
	Version string `json:"version,omitempty"` // without the store's name
	// Conditions holds the version, the options, the labels and the machine, by selection key.
	Conditions map[string]string `json:"-"`
	RunID      int64             `json:"-"` // the source of the conditions, or 0
	Names      storename.Names   `json:"-"` // of its experiment
}

// Label returns the side's name for a reader.
func (s Subject) Label() string { return s.Names.Series(s.Side) }

// Lead is the ratio of two sides, as the experiment's own answer gives it.
type Lead struct {
	Ahead, Behind string
	Ratio         finding.Ratio `json:"-"` // at least 1; MarshalJSON writes its numbers
	Incomparable  bool          // the sides are not like for like
	// UnequalPremise means that only a session timeout or the storage of locks sets the sides apart. Histories ignore that.
	UnequalPremise bool
}

// MarshalJSON omits the numbers that are not finite.
func (l Lead) MarshalJSON() ([]byte, error) {
	document := struct {
		Ahead        string          `json:"ahead"`
		Behind       string          `json:"behind"`
		Ratio        float64         `json:"ratio,omitempty"`
		Low          float64         `json:"low,omitempty"`
		High         float64         `json:"high,omitempty"`
		Confidence   float64         `json:"confidence,omitempty"`
		Outcome      finding.Outcome `json:"outcome"`
		Incomparable bool            `json:"incomparable,omitempty"`
	}{Ahead: l.Ahead, Behind: l.Behind, Outcome: l.Ratio.Outcome, Incomparable: l.Incomparable}
	if l.Ratio.Known() {
		document.Ratio = l.Ratio.Value
	}
	if l.Ratio.Bounded() {
		document.Low, document.High = l.Ratio.Low, l.Ratio.High
		document.Confidence = l.Ratio.Confidence
	}
	return json.Marshal(document)
}

// Candidate is one store and size of a sizing. Its side is its name, such as "etcd (3 nodes)".
type Candidate struct {
	Subject
	Nodes  int    `json:"nodes"`
	Result string `json:"result"` // as in the sizing's own JSON document
	// Measure names the first target's metric, and Value is its value at the stated load.
	Measure  string   `json:"measure,omitempty"`
	Value    *float64 `json:"value,omitempty"`
	Headroom *float64 `json:"headroom,omitempty"`  // the largest multiple of the load that passed
	MissedAt *float64 `json:"missed_at,omitempty"` // the next multiple, if it failed
	Crash    *Outage  `json:"crash,omitempty"`
	Silence  *Outage  `json:"silence,omitempty"`
	// Clients is the longest time until the clients of the store's own library were back, after either failure.
	Clients  *Outage              `json:"library_clients,omitempty"`
	Targets  string               `json:"-"` // as they were given
	Failures finding.FailingStore `json:"-"`

	Metrics []CandidateMetric `json:"-"` // those that are known, beginning with the targets
	Setup   string            `json:"-"` // such as "3 nodes"
	Run     KeyedRun          `json:"-"` // the source of its conditions, if it has any
	Judged  bool              `json:"-"` // its result at the stated load says something about the store
	// TellsHeadroom is false if the machine set the headroom, or if only the stated load was measured.
	TellsHeadroom bool `json:"-"`
	// Cells holds the same figures as the sizing's own table prints them.
	Cells CandidateCells `json:"-"`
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
	Duration time.Duration `json:"duration_ns"`
	AtLeast  bool          `json:"at_least,omitempty"`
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
