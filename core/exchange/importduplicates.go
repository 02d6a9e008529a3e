package exchange

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/uuid"
)

// identify passes each run to `take` with its UID, and forgets the run. The UID is derived from the run's content and
// from the number of identical runs before it.
func (c *collector) identify(take func(*pendingRun, *importedRun)) error {
	c.forgetRows()
	seen := map[[sha256.Size]byte]int{}
	for i, p := range c.runs {
		c.runs[i] = nil
		r := p.expand()
		content, err := json.Marshal(r)
		if err != nil {
			return err
		}
		digest := sha256.Sum256(content)
		seen[digest]++
		if !r.keepsUID {
			r.Aliases, err = c.earlierUIDs(*r, seen[digest])
			if err != nil {
				return err
			}
			r.Aliases = append(r.Aliases, c.otherUIDs(p)...)
			r.Copied = r.UID
			r.UID = uidOf(content, seen[digest])
		}
		take(p, r)
	}
	return nil
}

// forgetRows frees the memory that only reading needs.
func (c *collector) forgetRows() {
	c.grouping = grouping{}
	if c.table != nil {
		c.table.rows = nil
	}
}

// addReading records the UIDs that another reading of the file gives to its rows.
func (c *collector) addReading(other *collector) error {
	return other.identify(func(p *pendingRun, r *importedRun) {
		for _, uid := range append(r.Aliases, r.UID) {
			for _, line := range p.lines {
				if !slices.Contains(c.otherReadings[line], uid) {
					c.otherReadings[line] = append(c.otherReadings[line], uid)
				}
			}
		}
	})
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
	if !slices.ContainsFunc(c.runs, func(r *pendingRun) bool { return len(r.Spellings) > 0 }) {
		return nil
	}
	for _, rule := range []respelling{respellNone, respellAll} {
		other := c.trial()
		other.options = c.options
		other.respelling = rule
		err := c.readAgain(other)
		if err != nil {
			return err
		}
	}
	return nil
}

// otherUIDs returns the UIDs of the runs that hold a run's rows in the other readings of the file.
func (c *collector) otherUIDs(r *pendingRun) (uids []string) {
	for _, line := range r.lines {
		uids = append(uids, c.otherReadings[line]...)
		delete(c.otherReadings, line)
	}
	slices.Sort(uids)
	return slices.Compact(uids)
}
