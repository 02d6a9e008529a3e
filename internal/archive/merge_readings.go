package archive

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// A release may read more of a table than an earlier one did, such as a latency, the clients or the setting "none". The runs
// then have other UIDs, and neither archive knows both. So a merge also matches imported runs by their content.

// reading is an imported run, as one release read its rows.
type reading struct {
	id       int64
	uid      string
	file     string            // without its directory
	required [sha256.Size]byte // a digest of the setup and the rates
	optional []string          // the values that a release may have omitted, sorted
	times    []int64           // the run's time, and 0 if that may be the time of its import
	stated   statements
}

// addsTo reports whether a reading has a value or a statement that another reading of the same rows lacks.
func (r *reading) addsTo(other *reading) bool {
	return len(r.optional) > len(other.optional) || len(r.stated.missingFrom(other.stated)) > 0
}

// readings indexes imported runs by what all their readings share.
type readings map[readingKey][]*reading

type readingKey struct {
	required [sha256.Size]byte
	time     int64
}

func (rs readings) add(r *reading) {
	for _, t := range r.times {
		key := readingKey{r.required, t}
		rs[key] = append(rs[key], r)
	}
}

// rereading says how a run of the source relates to a run of the destination that holds the same rows.
type rereading int

const (
	addsNothing rereading = iota + 1
	addsValues
)

// match returns the source's runs that are in the index in another reading, by id. Repeats may have equal values, so each
// indexed run stands for at most one run, and for none if the source has it too. `isPresent` excludes the source's runs that
// are known by their UIDs.
func (rs readings) match(source []*reading, isPresent func(*reading) bool) map[int64]rereading {
	taken := map[string]bool{}
	for _, r := range source {
		taken[r.uid] = true
	}
	matched := map[int64]rereading{}
	for _, r := range source {
		if isPresent(r) {
			continue
		}
		for _, t := range r.times {
			candidates := rs[readingKey{r.required, t}]
			i := slices.IndexFunc(candidates, func(other *reading) bool {
				if taken[other.uid] {
					return false
				}
				// Equal rates alone prove nothing: a load at a fixed rate has them every night.
				if r.file == other.file {
					return other.extends(r) || r.extends(other)
				}
				isDated := t != 0
				return isDated && other.extends(r)
			})
			if i >= 0 {
				taken[candidates[i].uid] = true
				matched[r.id] = addsNothing
				if r.addsTo(candidates[i]) {
					matched[r.id] = addsValues
				}
				break
			}
		}
	}
	return matched
}

// extends reports whether a reading has all values of another, and more.
func (r *reading) extends(other *reading) bool {
	lacks := func(value string) bool {
		_, found := slices.BinarySearch(r.optional, value)
		return !found
	}
	return len(r.optional) > len(other.optional) && !slices.ContainsFunc(other.optional, lacks)
}

func readingsByID(all []*reading) map[int64]*reading {
	byID := map[int64]*reading{}
	for _, r := range all {
		byID[r.id] = r
	}
	return byID
}

// unknownFailuresSchema is the first schema whose releases tell unknown failures from none. Earlier imports stored 0 for both.
const unknownFailuresSchema = 26

// readReadings returns the imported runs that have results, in the order of their ids.
func readReadings(ctx context.Context, from queryer) ([]*reading, error) {
	const longestImport = 5 * time.Minute // a run without a time has that of the import's start
	query := `select r.id, r.uid, coalesce(iif(json_valid(r.origin), r.origin ->> '$.source', null), ''),
			r.started_at, x.created_at, r.params, r.labels,
			coalesce(r.store_version, ''), r.nodes, iif(instr(r.warning_details, '"` + warning.ThreadsAssumed.Code + `"'), 0, r.threads),
			json_array(r.store, r.workload, iif(json_valid(r.setup), json_remove(r.setup, '$.nodes'), r.setup), r.guarantees, r.fsync_ns, r.lost_nodes,
				r.watchers, r.plugin_version,
				(select json_group_array(value -> '$.code' || coalesce(value -> '$.phase', '') || coalesce(value -> '$.ops', ''))
					from json_each(iif(json_valid(r.warning_details), r.warning_details, '[]')) where value ->> '$.severity' = 'invalid'),
				e.cpu, e.cores, e.memory_bytes, e.kernel, e.filesystem, e.os, e.virtualization, e.cpu_limit, e.memory_limit_bytes),
			json_array(s.phase, s.op, s.warmup, s.ops, s.errors, s.throughput, s.seconds, s.error_mean_ns, s.error_max_ns, s.service_mean_ns,
				s.service_p50_ns, s.service_p90_ns, s.service_p95_ns, s.service_p99_ns, s.service_p999_ns, s.service_max_ns),
			coalesce(s.mean_ns, 0), coalesce(s.p50_ns, 0), coalesce(s.p90_ns, 0), coalesce(s.p95_ns, 0), coalesce(s.p99_ns, 0),
			coalesce(s.p999_ns, 0), coalesce(s.max_ns, 0)
		from runs r cross join experiments x on x.id = r.experiment cross join environments e on e.id = r.environment
			cross join summaries s on s.run_id = r.id
		where r.origin is not null order by r.id, s.phase, s.op`
	var id, nodes, threads int64
	var uid, file, version, setup, result string
	var started, imported time.Time
	var params, labels map[string]string
	var latencies [7]int64
	fields := []any{&id, &uid, &file, moment{&started}, moment{&imported}, sharedIn(&params), sharedIn(&labels), &version, &nodes, &threads, &setup, &result}
	for i := range latencies {
		fields = append(fields, &latencies[i])
	}
	rows, err := from.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var all []*reading
	var r *reading
	row := 0
	for rows.Next() {
		err := readRow(rows, fields...)
		if err != nil {
			return nil, err
		}
		if r == nil || r.id != id {
			r = &reading{id: id, uid: uid, file: filepath.Base(file), times: []int64{started.UnixMilli()}}
			if age := imported.Sub(started); age >= 0 && age < longestImport {
				r.times = append(r.times, 0)
			}
			r.require(setup)
			r.addOptional("version="+version, version != "")
			r.addOptional(fmt.Sprint("nodes=", nodes), nodes > 0)
			r.addOptional(fmt.Sprint("threads=", threads), threads > 0)
			r.addSettings("param.", params)
			r.addSettings("label.", labels)
			all = append(all, r)
			row = 0
		}
		r.require(result)
		for i, ns := range latencies {
			if ns != 0 {
				r.optional = append(r.optional, fmt.Sprint(row, i, ns))
			}
		}
		row++
	}
	if rows.Err() != nil { // the last run may be incomplete
		return nil, rows.Err()
	}
	for _, r := range all {
		slices.Sort(r.optional)
	}
	byID := readingsByID(all)
	return all, eachStatedRun(ctx, from, "true", nil, func(run *statedRun) {
		if r := byID[run.ID]; r != nil {
			r.stated = run.statements()
		}
	})
}

func (r *reading) require(value string) { r.required = sha256.Sum256(append(r.required[:], value...)) }

func (r *reading) addOptional(value string, stated bool) {
	if stated {
		r.optional = append(r.optional, value)
	}
}

func (r *reading) addSettings(prefix string, pairs map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(pairs)) {
		if imported.IsNone(pairs[name]) {
			r.optional = append(r.optional, prefix+name+"="+pairs[name])
		} else {
			r.require(fmt.Sprintf("%q%q", prefix+name, pairs[name]))
		}
	}
}
