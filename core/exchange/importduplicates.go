package exchange

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/benchctl/benchctl/core/record"
)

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
			load, known = c.loads(ref)
			if !known {
				continue
			}
			c.workloads[ref] = load
		}
		r.Load = load
		r.WorkloadVersion = load.Version
		r.WorkloadSHA256 = load.SHA256
		content, err := json.Marshal(&r)
		if err != nil {
			return nil, err
		}
		uids = append(uids, uidOf(content, nth))
	}
	return uids, nil
}

// readOtherSpellings reads a table again with its numbers as written and in their plain spelling. An archive may
// have its runs in either form.
func (c *collector) readOtherSpellings() error {
	if !slices.ContainsFunc(c.runs, func(r *importedRun) bool { return len(r.Spellings) > 0 }) {
		return nil
	}
	for _, rule := range []respelling{respellNone, respellAll} {
		other := c.trial()
		other.options = c.options
		other.respelling = rule
		err := other.readTable(c.table.header, c.table.reading)
		if err != nil { // then no archive has the table in that form
			continue
		}
		_, err = other.all(record.Origin{})
		if err != nil {
			return err
		}
		c.otherReadings = append(c.otherReadings, other.byLine)
	}
	return nil
}

// otherUIDs returns the UIDs of the runs that hold a run's rows in the other readings of the file.
func (c *collector) otherUIDs(r *importedRun) (uids []string) {
	for _, byLine := range c.otherReadings {
		var previous *importedRun
		for _, line := range r.lines {
			if other := byLine[line]; other != nil && other != previous {
				uids = append(append(uids, other.UID), other.Aliases...)
				previous = other
			}
		}
	}
	slices.Sort(uids)
	return slices.Compact(uids)
}
