package exchange

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// collector groups the rows of one file into runs.
type collector struct {
	*Importer
	file           string
	line           int // line number of the current row
	decimal        input.Decimal
	commaSeparated bool
	once           map[string]bool // kinds of warnings given for this file

	table *csvTable // nil unless the file is CSV

	masker    secret.Cache
	workloads map[string]record.Workload // keyed by the workload reference as written in the rows
	runs      []*pendingRun
	grouping

	// Runs share their equal values, to save memory.
	commons         memo.Table[commonKey, *importedRun]
	sharedPairs     memo.Table[[sha256.Size]byte, map[string]string]
	sharedSpellings memo.Table[string, map[string][2]string]
}

// grouping is needed only until the last row has been read.
type grouping struct {
	byLine map[int]*pendingRun // the run of each row
	groups map[groupKey]*repeats
	uids   map[string]groupKey // the group of each run that keeps its UID
	rows   map[rowKey]int      // how often each has appeared
	warmup map[phaseKey]bool
	guard  setupGuard
}

// groupKey is a digest of the columns that describe a run.
type groupKey [sha256.Size]byte

// repeats are the runs of one group.
type repeats struct{ runs []*pendingRun }

type rowKey struct {
	group     *repeats
	phase, op string
}

type phaseKey struct {
	run  *pendingRun
	name string
}

// importedRun is a run under construction. Its JSON encoding determines its UID, so the
// encoding must not change between releases, or importing a file again would duplicate
// its runs. The unexported fields are applied after the UID is computed.
type importedRun struct {
	archive.External
	keepsUID       bool
	date           time.Time // from a benchfmt "date" line
	unknownVersion string    // the version of a workload whose definition is not known
	unversioned    bool      // the rows name the workload without a version
	threadsUnknown bool      // the rows have an empty thread count, so Threads is a placeholder
}

func (im *Importer) newCollector(file string) *collector {
	return &collector{
		Importer: im, file: file, once: map[string]bool{}, workloads: map[string]record.Workload{},
		groups: map[groupKey]*repeats{}, uids: map[string]groupKey{}, rows: map[rowKey]int{}, warmup: map[phaseKey]bool{},
		byLine: map[int]*pendingRun{},
	}
}

// take adds a row. Rows with the same run description belong to one run. When an operation
// appears a second time, that row starts the next repeat.
func (c *collector) take(row cells) error {
	if state := row["state"]; state != "" && !strings.EqualFold(state, string(record.Complete)) {
		return fmt.Errorf("the run's state is %s: only complete runs can be imported", input.Quote(state))
	}
	in := &cellReader{collector: c, row: row}
	description, err := in.run()
	if err != nil {
		return err
	}
	invalid := in.boolean(invalidColumn.name)
	s, err := in.summary(description.Threads)
	if err != nil {
		return err
	}
	c.checkNames(description, s)
	r, digest, err := c.compact(*description)
	if err != nil {
		return err
	}
	group, err := c.groupOf(r, digest)
	if err != nil {
		return err
	}
	key := rowKey{group, s.Phase, s.Op}
	c.guard.addRow(key, description)
	repeat := c.rows[key]
	if repeat < len(group.runs) {
		r = group.runs[repeat]
	} else {
		group.runs = append(group.runs, r)
		c.runs = append(c.runs, r)
	}
	c.rows[key]++
	switch warmup, known := c.warmup[phaseKey{r, s.Phase}]; {
	case !known:
		c.warmup[phaseKey{r, s.Phase}] = s.Warmup
	case warmup != s.Warmup:
		return fmt.Errorf("phase %s is a warm-up in one row and measured in another: give the warm-up its own phase name", input.Quote(s.Phase))
	}
	if invalid {
		r.invalid = append(r.invalid, len(r.Summaries))
	}
	if s.Ops > 0 && !s.Warmup && row["errors"] == "" && row[errorRateColumn] == "" {
		r.errorsUnknown = true
	}
	r.Summaries = append(r.Summaries, s)
	r.lines = append(r.lines, c.line)
	c.byLine[c.line] = r
	return nil
}

func (c *collector) groupOf(r *pendingRun, key groupKey) (*repeats, error) {
	if r.common.keepsUID {
		if other, seen := c.uids[r.UID]; seen && other != key {
			return nil, fmt.Errorf("uid %s belongs to an earlier row that describes a different run: correct the row, or clear its uid", input.Quote(r.UID))
		}
		c.uids[r.UID] = key
	}
	if c.groups[key] == nil {
		c.groups[key] = &repeats{}
	}
	return c.groups[key], nil
}
