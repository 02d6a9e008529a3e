package exchange

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/limits"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// collector groups the rows of one file into runs.
type collector struct {
	*Importer
	file           string
	line           int // line number of the current row
	decimal        input.Decimal
	commaSeparated bool
	once           map[string]bool // kinds of warnings given for this file

	table    *csvTable            // nil unless the file is CSV
	byLine   map[int]*importedRun // the run of each row
	released map[int]*importedRun // the same, as 0.11.0 read the file

	masker    secret.Cache
	workloads map[string]record.Workload // keyed by the workload reference as written in the rows
	runs      []*importedRun
	groups    map[groupKey]*repeats
	uids      map[string]groupKey // the group of each run that keeps its UID
	rows      map[rowKey]rowState
	warmup    map[phaseKey]bool
}

// groupKey is a digest of the columns that describe a run.
type groupKey [sha256.Size]byte

// repeats are the runs of one group.
type repeats struct{ runs []*importedRun }

type rowKey struct {
	group     *repeats
	phase, op string
}

// rowState tracks the rows of one operation in a group.
type rowState struct {
	count   int
	ignored []ignoredCell // the ignored cells of the first row
}

// ignoredCell is a value in an unknown CSV column.
type ignoredCell struct{ column, value string }

type phaseKey struct {
	run  *importedRun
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
	lines          []int     // of its rows
	invalid        []int     // the indexes of the summaries whose rows are marked as invalid
}

func (im *Importer) newCollector(file string) *collector {
	return &collector{
		Importer: im, file: file, once: map[string]bool{}, workloads: map[string]record.Workload{},
		groups: map[groupKey]*repeats{}, uids: map[string]groupKey{}, rows: map[rowKey]rowState{}, warmup: map[phaseKey]bool{},
		byLine: map[int]*importedRun{},
	}
}

// take adds a row. Rows with the same run description belong to one run. When an operation
// appears a second time, that row starts the next repeat.
func (c *collector) take(row cells, ignored ...ignoredCell) error {
	if state := row["state"]; state != "" && !strings.EqualFold(state, string(record.Complete)) {
		return fmt.Errorf("the run's state is %s: only complete runs can be imported", input.Quote(state))
	}
	in := &cellReader{collector: c, row: row}
	r, err := in.run()
	if err != nil {
		return err
	}
	invalid := in.boolean(invalidColumn.name)
	s, err := in.summary(r.Threads)
	if err != nil {
		return err
	}
	c.checkNames(r, s)
	group, err := c.groupOf(r)
	if err != nil {
		return err
	}
	key := rowKey{group, s.Phase, s.Op}
	state, repeated := c.rows[key]
	if !repeated {
		state.ignored = ignored
	}
	for i, cell := range ignored {
		if cell != state.ignored[i] {
			c.table.askAboutDifference(cell.column)
		}
	}
	if state.count < len(group.runs) {
		r = group.runs[state.count]
	} else {
		group.runs, c.runs = append(group.runs, r), append(c.runs, r)
	}
	state.count++
	c.rows[key] = state
	switch warmup, known := c.warmup[phaseKey{r, s.Phase}]; {
	case !known:
		c.warmup[phaseKey{r, s.Phase}] = s.Warmup
		r.Phases = append(r.Phases, record.Phase{Name: s.Phase, Warmup: s.Warmup})
	case warmup != s.Warmup:
		return fmt.Errorf("phase %s is a warm-up in one row and measured in another: give the warm-up its own phase name", input.Quote(s.Phase))
	}
	if invalid {
		r.invalid = append(r.invalid, len(r.Summaries))
	}
	r.Summaries = append(r.Summaries, s)
	r.lines = append(r.lines, c.line)
	c.byLine[c.line] = r
	return nil
}

func (c *collector) groupOf(r *importedRun) (*repeats, error) {
	account := r.Account
	account.StartedAt = account.StartedAt.UTC()
	document, err := json.Marshal(account)
	if err != nil {
		return nil, err
	}
	key := groupKey(sha256.Sum256(append(document, r.unknownVersion...)))
	if r.keepsUID {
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

// checkNames warns about names that are probably misspelled and would split one series
// into two.
func (c *collector) checkNames(r *importedRun, s record.Summary) {
	c.checkLookAlike("store", r.Store)
	c.checkLookAlike("store_version", r.StoreVersion)
	c.checkLookAlike("workload", r.Workload)
	c.checkLookAlike("cpu", r.Environment.CPU)
	c.checkLookAlike("kernel", r.Environment.Kernel)
	c.checkLookAlike("filesystem", r.Environment.Filesystem)
	if r.WorkloadVersion > 0 { // benchctl's own runs of the workload use the built-in names
		if op, err := sample.ParseOp(input.Fold(s.Op)); err == nil {
			c.namesOf("op").Add(op.String())
		}
	}
	before := c.warned[lookAlikes]
	c.checkLookAlike("op", s.Op)
	if s.Phase == s.Op && c.warned[lookAlikes] > before {
		c.namesOf("phase").Add(s.Phase) // one warning is enough
	}
	c.checkLookAlike("phase", s.Phase)
}

// all returns the runs. A run's UID is derived from its content and from the number of
// identical runs before it.
func (c *collector) all(origin record.Origin) ([]archive.External, error) {
	seen := map[[sha256.Size]byte]int{}
	all := make([]archive.External, len(c.runs))
	for i, r := range c.runs {
		content, err := json.Marshal(r)
		if err != nil {
			return nil, err
		}
		digest := sha256.Sum256(content)
		seen[digest]++
		if !r.keepsUID {
			if r.Aliases, err = c.earlierUIDs(*r, seen[digest]); err != nil {
				return nil, err
			}
			r.Aliases = append(r.Aliases, c.releasedUIDs(r)...)
			r.Copied, r.UID = r.UID, uidOf(content, seen[digest])
		}
		c.completeParts(r)
		addImportWarnings(&r.Run, origin, r.threadsUnknown)
		r.markInvalid()
		if r.threadsUnknown {
			for i := range r.Summaries {
				r.Summaries[i].ThroughputPerThread = 0
			}
		}
		r.Labels = c.masker.Labels(r.Labels)
		if r.unknownVersion != "" {
			if r.Labels == nil {
				r.Labels = map[string]string{}
			}
			r.Labels["source-version"] = r.unknownVersion
		}
		if r.StartedAt.IsZero() {
			r.StartedAt = cmp.Or(r.date, c.now)
		}
		r.StartedAt = distinctFromDate(r.StartedAt)
		r.EndedAt = r.StartedAt
		all[i] = r.External
	}
	return all, nil
}

// uidOf returns the UID of the nth run with the given JSON encoding.
func uidOf(content []byte, nth int) string {
	return uuid.NewHash(sha256.New(), uuid.Nil, fmt.Appendf(content, " %d", nth), 8).String()
}

// earlierUIDs returns the UIDs that a run had in the releases in which the name of its
// workload meant an earlier version.
func (c *collector) earlierUIDs(r importedRun, nth int) (uids []string, err error) {
	if !r.unversioned {
		return nil, nil
	}
	for version := r.WorkloadVersion - 1; version > 0; version-- {
		ref := fmt.Sprintf("%s@%d", r.Workload, version)
		load, known := c.workloads[ref]
		if !known {
			if load, known = c.loads(ref); !known {
				continue
			}
			c.workloads[ref] = load
		}
		r.Load, r.WorkloadVersion, r.WorkloadSHA256 = load, load.Version, load.SHA256
		content, err := json.Marshal(&r)
		if err != nil {
			return nil, err
		}
		uids = append(uids, uidOf(content, nth))
	}
	return uids, nil
}

// releasedUIDs returns the UIDs of the runs that held a run's rows when fewer headings and numbers were understood.
func (c *collector) releasedUIDs(r *importedRun) (uids []string) {
	var previous *importedRun
	for _, line := range r.lines {
		if earlier := c.released[line]; earlier != nil && earlier != previous {
			uids = append(append(uids, earlier.UID), earlier.Aliases...)
			previous = earlier
		}
	}
	slices.Sort(uids)
	return slices.Compact(uids)
}

// run reads the columns that describe the run.
func (in *cellReader) run() (*importedRun, error) {
	r := &importedRun{}
	r.Store, r.StoreVersion, r.UID = in.name("store"), in.name("store_version"), in.name("uid")
	if r.Store == "" && in.err == nil {
		return nil, errors.New("the store is missing")
	}
	r.Environment = &record.Environment{
		CPU: in.name("cpu"), Kernel: in.name("kernel"), Filesystem: in.name("filesystem"),
		Cores: int(in.integer("cores")), MemoryBytes: in.integer("memory_bytes"),
	}
	r.Nodes, r.Threads = int(in.limited("nodes", limits.Nodes)), int(in.limited("threads", limits.Threads))
	r.LostNodes, r.Fsync = int(in.limited("lost_nodes", limits.Nodes)), time.Duration(in.integer("fsync_ns"))
	r.Params, r.Labels, r.StartedAt = in.pairs("params"), in.pairs("labels"), in.date("started_at")
	in.fail("labels", limits.Labels.Check(int64(len(r.Labels))))
	for _, notice := range secret.LabelNotices(r.Labels) {
		in.warnOnce(notice, "%s", notice)
	}
	if r.StartedAt.IsZero() {
		lenient := cellReader{collector: in.collector, row: in.row}
		if r.date = lenient.date(dateLabel); lenient.err != nil {
			in.warnOnce("unreadable dates", "%v; the run gets the time of the import instead", lenient.err)
		}
	}
	decodeCell(in, "warnings", `["text"]`, &r.Warnings)
	decodeCell(in, "origin", `{"kind":"external","source":"results.csv"}`, &r.Origin)
	if r.Origin != nil && r.Origin.Kind != record.External && r.Origin.Kind != record.Published {
		in.reject("origin", `is invalid: "kind" must be external or published`)
	}
	r.keepsUID = r.Origin != nil && r.UID != ""
	if r.Threads == 0 {
		_, r.threadsUnknown = in.row["threads"]
		if r.threadsUnknown && in.float("throughput") == 0 && in.float("throughput_per_thread") > 0 {
			in.reject("throughput_per_thread", "needs a thread count: fill in threads or throughput")
		}
		r.Threads = 1
		r.Warnings = append(r.Warnings, threadsAssumedMark)
	}
	in.deployment(r)
	in.workload(r)
	return r, in.err
}

// deployment reads the setup and the guarantees, which are unknown unless the row has them.
func (in *cellReader) deployment(r *importedRun) {
	setup := driver.Setup{Nodes: r.Nodes}
	guarantees := driver.Guarantees{Durability: driver.NotKnown, HeldBy: driver.NotKnown, Reads: driver.NotKnown, Connections: -1}
	decodeCell(in, "setup", `{"nodes":3}`, &setup)
	decodeCell(in, "guarantees", `{"durability":"fsync","held_by":"majority","reads":"linearizable"}`, &guarantees)
	if err := guarantees.Check(); err != nil {
		in.reject("guarantees", fmt.Sprintf("is invalid: %.200s", err))
	}
	var err error
	r.Setup, err = json.Marshal(setup)
	in.fail("setup", err)
	r.Guarantees, err = json.Marshal(guarantees)
	in.fail("guarantees", err)
}

// workload finds the row's workload. An unknown workload gets version 0, which no real
// workload definition uses.
func (in *cellReader) workload(r *importedRun) {
	ref := cmp.Or(in.name("workload"), "external")
	if in.row["workload_version"] != "" && !strings.Contains(ref, "@") {
		ref += "@" + strconv.FormatInt(in.integer("workload_version"), 10)
	}
	name, version, _ := strings.Cut(ref, "@")
	if name == "" {
		in.reject("workload", "has no name before the version")
	}
	load, known := in.workloads[ref]
	if !known {
		load, known = in.loads(ref)
	}
	if !known {
		if folded := input.Fold(name); folded != name {
			if similar, ok := in.loads(folded); ok {
				in.namesOf("workload").Add(similar.Name)
			}
		}
		definition, err := json.Marshal(map[string]string{"name": name})
		in.fail("workload", err)
		load = record.Workload{
			Name: name, SHA256: fmt.Sprintf("%x", sha256.Sum256(append([]byte("external "), definition...))), Definition: definition,
			Source: "# The load of another tool, which benchctl does not know.\n",
		}
	}
	if load.Version == 0 && version != "0" {
		r.unknownVersion = version
	}
	in.workloads[ref], r.Load, r.unversioned = load, load, ref == name
	r.Workload, r.WorkloadVersion, r.WorkloadSHA256 = load.Name, load.Version, load.SHA256
}
