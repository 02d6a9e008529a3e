package exchange

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"uuid"
)

// identify passes each run to `take` with its UID, and forgets the run. The UID is derived from the run's content and
// from the number of identical runs before it. An archive may have the run with the numbers in its parameters as written
// or in their plain spelling, so the UIDs of these forms become aliases.
func (c *collector) identify(take func(*pendingRun, *importedRun)) error {
	c.forgetRows()
	own := repeatCounts{}
	var respelled []repeatCounts // by the index in External.Spellings
	if slices.ContainsFunc(c.runs, func(r *pendingRun) bool { return len(r.Spellings) > 0 }) {
		respelled = []repeatCounts{{}, {}}
	}
	for i, p := range c.runs {
		c.runs[i] = nil
		r := p.expand()
		if r.keepsUID {
			take(p, r)
			continue
		}
		uids, err := c.uidsOf(*r, own)
		if err != nil {
			return err
		}
		for spelling, counts := range respelled {
			others, err := c.uidsOf(r.withSpelling(spelling), counts)
			if err != nil {
				return err
			}
			uids = append(uids, others...)
		}
		r.Copied = r.UID
		r.UID = uids[0]
		slices.Sort(uids)
		r.Aliases = slices.Clone(slices.DeleteFunc(slices.Compact(uids), func(uid string) bool { return uid == r.UID }))
		take(p, r)
	}
	return nil
}

// repeatCounts counts identical runs by a digest of their content.
type repeatCounts map[[sha256.Size]byte]int

// uidsOf counts a run, and returns its UID followed by those with the present text and earlier versions of its workload.
func (c *collector) uidsOf(r importedRun, counts repeatCounts) ([]string, error) {
	contents, err := r.encodings()
	if err != nil {
		return nil, err
	}
	digest := sha256.Sum256(contents[0])
	counts[digest]++
	earlier, err := c.earlierUIDs(r, counts[digest])
	return append(nthUIDs(contents, counts[digest]), earlier...), err
}

// encodings returns the encoding that determines the run's UID. If the workload's own text gives another one, that follows,
// because releases up to 0.14.0 hashed it.
func (r importedRun) encodings() ([][]byte, error) {
	fixed, err := uidTextOf(r.Load)
	if err != nil {
		return nil, err
	}
	var contents [][]byte
	for _, text := range slices.Compact([]string{fixed, r.Load.Source}) {
		r.Load.Source = text
		content, err := json.Marshal(&r)
		if err != nil {
			return nil, err
		}
		contents = append(contents, content)
	}
	return contents, nil
}

func nthUIDs(contents [][]byte, nth int) (uids []string) {
	for _, content := range contents {
		uids = append(uids, uidOf(content, nth))
	}
	return uids
}

// withSpelling returns the run with one of the two spellings of its parameters' numbers.
func (r importedRun) withSpelling(index int) importedRun {
	r.Params = maps.Clone(r.Params)
	for name, spellings := range r.Spellings {
		if r.Params[name] != "" {
			r.Params[name] = spellings[index]
		}
	}
	return r
}

// forgetRows frees the memory that only reading needs.
func (c *collector) forgetRows() {
	c.grouping = grouping{}
	if c.table != nil {
		c.table.rows = nil
	}
}

// uidOf returns the UID of the nth run with the given JSON encoding.
func uidOf(content []byte, nth int) string {
	namespace := uuid.Nil()
	digest := sha256.Sum256(fmt.Appendf(namespace[:], "%s %d", content, nth))
	uid := uuid.UUID(digest[:16])
	uid[6] = uid[6]&0x0f | 0x80 // version 8
	uid[8] = uid[8]&0x3f | 0x80 // the variant of RFC 9562
	return uid.String()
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
		contents, err := r.encodings()
		if err != nil {
			return nil, err
		}
		uids = append(uids, nthUIDs(contents, nth)...)
	}
	return uids, nil
}
