package finding

import (
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// Setups compares the stores in each setup separately. An answer leads with the main setup, and never averages over setups.
type Setups struct {
	// Stores has the same order as Findings.Sides, unless there is only one store.
	Stores      []string
	StoreNames  storename.Names
	All         []NamedSetup
	Main        int          // an index in All
	Planned     Position     // the size of the main setup in the plan, if that size lacks the results for a comparison
	Scalings    []Scaling    // of nodes and then of threads, as far as they vary
	Replication *Replication // set if the main setup was measured on several cluster sizes

	Sharing *Sharing // set if the main setup was also measured with shared connections
	// OtherSharing has the Sharing of the setups of the main size that have other settings, by their index in All.
	OtherSharing map[int]*Sharing

	// Rising has each store's gain between the two highest thread counts, where it shows that the store was
	// not at its limit. A pair names no operation if that holds for all.
	Rising []Pair
	// GeneratorLeads has the leads in the main setup that the load generator explains. A ratio is that of the
	// generator's CPU time per operation.
	GeneratorLeads []Pair
}

// NamedSetup is one combination of all settings but the store.
type NamedSetup struct {
	Size     Position // the node and thread counts, as far as they are known
	Voters   bool     // some cluster has further members, which do not vote
	Settings string   // the other settings that vary, such as "with size 1KB" or "on this disk"
	Shared   string   // the conditions of all setups that a finding must carry, such as an emulated disk
	Subject  string   // names all operations, if a finding must do so
	Series   []string // the name of each store's series, or "" if the store has no complete run
	Results  []SetupResult
	// OtherRounds has the runs that the results omit, because a setup that they are compared with lacks those rounds.
	OtherRounds []int64

	// Connections is the number that the threads share, if those of other setups share none. Settings names it too.
	Connections int
	Unplanned   []bool // by store, in such a setup: the store cannot share connections
}

// SetupResult compares the stores in one operation or mixed phase, or in all operations if they agree.
type SetupResult struct {
	Name       string // empty if the setup has no other result
	Operations []Operation
	Combined   bool             // each run gives the geometric mean over the operations
	Estimates  []stats.Estimate // each store's primary metric
	Case       *Case            // nil unless two stores have a value
	Pairs      []Pair
}

// Operation identifies an operation of a phase.
type Operation struct{ Phase, Op, Name string }

// Pair compares two values of a dimension.
type Pair struct {
	Ahead, Behind string   // as measured
	Ratio         Ratio    // at least 1
	Incomparable  string   // the reason why neither can be called better, or ""
	At            Position // the values of the other dimensions, if the context does not give them
	Operation     string   // set if the operations were compared separately
}

// MaxPaired is the largest number of sides of which a table shows every pair.
const MaxPaired = 4

// The names of the results of a setup in which writes and reads were measured separately.
const (
	Writes = "writes"
	Reads  = "reads"
)

// SplitsWritesAndReads reports whether the setup has one result for writes and one for reads.
func (s NamedSetup) SplitsWritesAndReads() bool {
	return len(s.Results) == 2 && s.Results[0].Name == Writes && s.Results[1].Name == Reads
}

// String returns a phrase such as "on 3 nodes with 16 threads, on this disk".
func (s NamedSetup) String() string {
	return join(", ", s.Size.Describe(s.Voters), s.Settings, s.Shared)
}

// Cases returns the rankings of the setup's results.
func (s NamedSetup) Cases() (cases []Case) {
	for _, r := range s.Results {
		if r.Case != nil {
			cases = append(cases, *r.Case)
		}
	}
	return cases
}

// MainSetup returns the setup that the headline describes.
func (s Setups) MainSetup() NamedSetup { return s.All[s.Main] }

// MainPairs returns the pairs on which the headline rests.
func (s Setups) MainPairs() (pairs []Pair) {
	for _, r := range s.MainSetup().Results {
		pairs = append(pairs, r.Pairs...)
	}
	if s.Sharing != nil {
		for _, r := range s.Sharing.Results {
			pairs = append(pairs, r.Pairs...)
		}
	}
	if len(s.Stores) == 1 && len(s.Scalings) > 0 {
		return s.Scalings[0].Pairs
	}
	return pairs
}

// Conditions returns the phrase for [Findings.Where]. It names the connections if others were measured too.
func (s Setups) Conditions() (where, essential string) {
	main := s.MainSetup()
	size := main.Size.Describe(main.Voters)
	if s.Sharing.compares() {
		size = join(" and ", size, s.Sharing.NameOwnConnections())
		essential = "with separate connections"
	}
	return join(", ", size, main.Settings, main.Shared, prefix("for ", main.Subject)), essential
}

func ratiosOfPairs(pairs []Pair) (ratios []Ratio) {
	for _, p := range pairs {
		ratios = append(ratios, p.Ratio)
	}
	return ratios
}
