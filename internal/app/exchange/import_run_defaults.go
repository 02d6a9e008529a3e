package exchange

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// appendRuns completes the runs, and appends them to a list. Call it once.
func (c *collector) appendRuns(all []archive.External, origin record.Origin) ([]archive.External, error) {
	type warningsKey struct {
		common               *importedRun
		errorsUnknown, isMix bool
	}
	var warned memo.Table[warningsKey, *record.Run]
	err := c.identify(func(p *pendingRun, r *importedRun) {
		c.completeParts(r)
		first := warned.Get(warningsKey{p.common, p.errorsUnknown, c.isMix(r)}, func() *record.Run {
			run := r.Run
			addImportWarnings(&run, origin, r.threadsUnknown)
			warning.Remove(&run, warning.ErrorsUnknown.New()) // an export has its text, even if the user now states the failures
			if p.errorsUnknown {
				warning.Add(&run, warning.ErrorsUnknown.New())
			}
			mix := warning.ImportedMix.New()
			if c.isMix(r) || slices.Contains(run.Warnings, mix.Text) { // an export has the phase, and only the warning's text
				restoreWarning(&run, mix)
			}
			return &run
		})
		r.Warnings, r.WarningDetails = first.Warnings, first.WarningDetails
		r.Origin = first.Origin
		r.markInvalid(p.invalid)
		if r.threadsUnknown {
			for i := range r.Summaries {
				r.Summaries[i].ThroughputPerThread = 0
			}
		}
		r.Labels = c.masker.Labels(r.Labels)
		if r.unknownVersion != "" {
			r.Labels = maps.Clone(r.Labels)
			if r.Labels == nil {
				r.Labels = map[string]string{}
			}
			r.Labels[archive.SourceVersionLabel] = r.unknownVersion
		}
		if r.StartedAt.IsZero() {
			r.StartedAt = cmp.Or(r.date, c.now)
			r.Undated = r.date.IsZero()
		}
		r.StartedAt = distinctFromDate(r.StartedAt)
		r.EndedAt = r.StartedAt
		all = append(all, r.External)
	})
	return all, err
}

// run reads the columns that describe the run.
func (in *cellReader) run() (*importedRun, error) {
	r := &importedRun{}
	r.Store = in.name("store")
	r.StoreVersion = in.name("store_version")
	r.UID = in.name("uid")
	if r.Store == "" && in.err == nil {
		return nil, errors.New("the store is missing")
	}
	r.Environment = &record.Environment{
		CPU: in.name("cpu"), Kernel: in.name("kernel"), Filesystem: in.name("filesystem"),
		Cores: int(in.integer("cores")), MemoryBytes: in.integer("memory_bytes"),
	}
	r.Nodes = int(in.limited("nodes", limits.Nodes))
	r.Threads = int(in.limited("threads", limits.Threads))
	r.LostNodes = int(in.limited("lost_nodes", limits.Nodes))
	r.Fsync = time.Duration(in.integer("fsync_ns"))
	r.Params = in.pairs("params")
	r.Labels = in.pairs("labels")
	r.StartedAt = in.date("started_at")
	in.fail("labels", limits.Labels.Check(int64(len(r.Labels))))
	for _, notice := range secret.LabelNotices(r.Labels) {
		in.warnOnce(notice, "%s", notice)
	}
	if r.StartedAt.IsZero() {
		lenient := cellReader{collector: in.collector, row: in.row}
		r.date = lenient.date(dateLabel)
		if lenient.err != nil {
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
	in.workloads[ref] = load
	r.Load = load
	r.unversioned = ref == name
	r.Workload = load.Name
	r.WorkloadVersion = load.Version
	r.WorkloadSHA256 = load.SHA256
}
