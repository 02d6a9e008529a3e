package exchange

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/google/uuid"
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
