package exchange

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
)

// pendingRun holds a run while its file is read. An importedRun takes a kilobyte, most of which is the same in many runs.
type pendingRun struct {
	common *importedRun // shared with other runs; it lacks the fields below
	particulars
	Spellings map[string][2]string
	Summaries []record.Summary
	lines     []int // of its rows
	invalid   []int // the indexes of the summaries whose rows are marked as invalid

	errorsUnknown bool // a measured row counts its requests, but not the failed ones
}

// particulars are the parts of a description that often differ from run to run.
type particulars struct {
	UID          string
	StoreVersion string
	Threads      int
	Fsync        time.Duration
	StartedAt    time.Time
	Params       map[string]string
	Labels       map[string]string `json:",omitempty"`
	date         time.Time
}

func (p particulars) applyTo(r *importedRun) {
	r.UID = p.UID
	r.StoreVersion = p.StoreVersion
	r.Threads = p.Threads
	r.Fsync = p.Fsync
	r.StartedAt = p.StartedAt
	r.Params = p.Params
	r.Labels = p.Labels
	r.date = p.date
}

// commonKey identifies a description without its particulars.
type commonKey struct {
	document, workloadSource              string
	keepsUID, unversioned, threadsUnknown bool
}

// compact returns the run that a row describes, and the key of its group.
func (c *collector) compact(r importedRun) (*pendingRun, groupKey, error) {
	own := particulars{r.UID, r.StoreVersion, r.Threads, r.Fsync, r.StartedAt, r.Params, r.Labels, r.date}
	p := &pendingRun{particulars: own}
	own.StartedAt = own.StartedAt.UTC()
	ownDocument, ownErr := json.Marshal(&own)
	particulars{}.applyTo(&r)
	document, err := json.Marshal(&r.Account)
	document = append(document, r.unknownVersion...)
	key := commonKey{string(document), r.Load.Source, r.keepsUID, r.unversioned, r.threadsUnknown}
	p.common = c.commons.Get(key, func() *importedRun { return &r })
	return p, sha256.Sum256(slices.Concat(ownDocument, document)), errors.Join(ownErr, err)
}

// expand reverses [collector.compact], and adds the run's results.
func (p *pendingRun) expand() *importedRun {
	r := *p.common
	p.applyTo(&r)
	r.Spellings = p.Spellings
	r.Phases = phasesOf(p.Summaries)
	r.Summaries = p.Summaries
	return &r
}

// unshare gives each run its own copy of the values that an import shares, so that a caller may modify them.
func unshare(runs []archive.External) []archive.External {
	for i := range runs {
		r := &runs[i]
		r.Setup = slices.Clone(r.Setup)
		r.Guarantees = slices.Clone(r.Guarantees)
		r.Params = maps.Clone(r.Params)
		r.Labels = maps.Clone(r.Labels)
		r.Spellings = maps.Clone(r.Spellings)
		r.Warnings = slices.Clone(r.Warnings)
		r.WarningDetails = slices.Clone(r.WarningDetails)
		for j, w := range r.WarningDetails {
			r.WarningDetails[j].Ops = slices.Clone(w.Ops)
			r.WarningDetails[j].Numbers = maps.Clone(w.Numbers)
			r.WarningDetails[j].Strings = maps.Clone(w.Strings)
		}
		if r.Environment != nil {
			r.Environment = new(*r.Environment)
		}
		if r.Origin != nil {
			r.Origin = new(*r.Origin)
		}
	}
	return runs
}
