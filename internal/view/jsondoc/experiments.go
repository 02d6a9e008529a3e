package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// ExperimentList is a list of experiments, the oldest first.
type ExperimentList struct {
	Version     int          `json:"version"`
	Archive     string       `json:"archive"`
	Total       int          `json:"total"` // the experiments that match, including those beyond the limit
	Experiments []Experiment `json:"experiments"`
}

// NewExperimentList copies the documented fields of a [listing.Listing].
func NewExperimentList(archive string, l *listing.Listing) ExperimentList {
	return ExperimentList{
		Version:     Version,
		Archive:     archive,
		Total:       l.Total,
		Experiments: moreslices.Map(l.Experiments, NewExperiment),
	}
}

// Experiment describes one listed experiment.
type Experiment struct {
	ID        int64     `json:"id"`
	UID       string    `json:"uid,omitempty"`
	CreatedAt time.Time `json:"created_at,omitzero"`
	Command   string    `json:"command,omitempty"`
	Note      string    `json:"note,omitempty"` // from `archive note`
	// Kind is benchmark, suite, gate, capacity search, sizing, bisection or import.
	Kind string `json:"kind,omitempty"`
	Name string `json:"name,omitempty"`
	// State is complete, failed, interrupted, running, imported, or unknown if the experiment cannot be read.
	State     string   `json:"state"`
	Runs      int      `json:"runs"`
	Complete  int      `json:"complete"`
	Planned   int      `json:"planned,omitempty"` // 0 if the results decide the number of runs
	Workloads []string `json:"workloads,omitempty"`
	Stores    []string `json:"stores,omitempty"`
	Setups    []string `json:"setups,omitempty"`
	Nodes     []int    `json:"nodes,omitempty"`
	Threads   []int    `json:"threads,omitempty"`
	// Varied holds the other keys whose values differ between runs, such as param.size.
	Varied []string `json:"varied,omitempty"`
	// Dimensions holds the values of settings such as the emulated disk, unless all are the default.
	Dimensions map[string][]string `json:"dimensions,omitempty"`
	Verdict    verdict.Status      `json:"verdict,omitempty"`
	Findings   []ListedFinding     `json:"findings,omitempty"`
	// Error says why the experiment failed, or why it could not be read or judged.
	Error string `json:"error,omitempty"`
}

// NewExperiment copies the documented fields of a [listing.Listed].
func NewExperiment(l listing.Listed) Experiment {
	return Experiment{
		ID:         l.ID,
		UID:        l.UID,
		CreatedAt:  l.CreatedAt,
		Command:    l.Command,
		Note:       l.Note,
		Kind:       l.Kind,
		Name:       l.Name,
		State:      l.State,
		Runs:       l.Runs,
		Complete:   l.Complete,
		Planned:    l.Planned,
		Workloads:  l.Workloads,
		Stores:     l.Stores,
		Setups:     l.Setups,
		Nodes:      l.Nodes,
		Threads:    l.Threads,
		Varied:     l.Varied,
		Dimensions: l.Dimensions,
		Verdict:    l.Verdict,
		Findings:   moreslices.Map(l.Findings, newListedFinding),
		Error:      l.Error,
	}
}

// ListedFinding is the headline of an experiment's verdict, or of one workload's summary.
type ListedFinding struct {
	Workload string `json:"workload,omitempty"` // empty for a verdict
	Headline string `json:"headline"`
	Invalid  string `json:"invalid,omitempty"` // the code of a warning that invalidates the finding
}

func newListedFinding(f listing.ListedFinding) ListedFinding {
	return ListedFinding{
		Workload: f.Workload,
		Headline: f.Headline,
		Invalid:  f.Invalid,
	}
}
