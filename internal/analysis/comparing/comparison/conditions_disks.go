package comparison

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// recordedMount returns the value of hardware.MountKey that the archive has.
func (r *ComparedRun) recordedMount() string {
	return r.Guarantees.DataMount + format.If(r.Guarantees.LogMount != "", "+"+r.Guarantees.LogMount)
}

// separateDisks marks the runs that could be pooled or compared although they are known to have used different disks.
// A run without a recorded mount point matches any disk, so it joins the one that was used first, by its store if possible.
func separateDisks(runs []*ComparedRun) {
	type subject struct {
		machine                             int64
		filesystem, logDir, workload, store string
	}
	subjectOf := func(r *ComparedRun, store string) subject {
		return subject{r.Machine, r.Filesystem, r.Setup.LogDir, r.WorkloadSHA256, store}
	}
	const anyStore = ""
	first := map[subject]*ComparedRun{}
	several := map[subject]bool{}
	for _, r := range runs {
		if r.mount == "" {
			continue
		}
		for _, of := range [...]subject{subjectOf(r, anyStore), subjectOf(r, r.Store)} {
			earlier := first[of]
			if earlier != nil && earlier.mount != r.mount {
				several[of] = true
			}
			if earlier == nil || r.StartedAt.Before(earlier.StartedAt) {
				first[of] = r
			}
		}
	}
	for _, r := range runs {
		if len(several) == 0 || r.Origin != nil || !several[subjectOf(r, anyStore)] {
			continue
		}
		r.severalMounts = true
		if r.mount != "" {
			continue
		}
		earliest := first[subjectOf(r, r.Store)]
		if earliest == nil {
			earliest = first[subjectOf(r, anyStore)]
		}
		r.mount = earliest.mount
	}
}

// diskUse holds the fsync times of the runs that had their data and their log on the same disks.
type diskUse struct {
	data   string // empty unless the runs have several disks to tell apart
	log    string // empty if the log was with the data
	fsyncs []time.Duration
}

// disksOf groups the runs that have an fsync time.
func disksOf(runs []*ComparedRun) (disks []*diskUse) {
	var known []string
	for _, r := range OnePerConfiguration(runs) {
		known = moreslices.InsertSorted(known, r.Guarantees.DataMount)
	}
	for _, r := range runs {
		if r.Fsync == 0 {
			continue
		}
		data := ""
		if len(known) > 1 {
			data = cmp.Or(r.Guarantees.DataMount, "an unknown disk")
		}
		log := cmp.Or(r.Guarantees.LogMount, r.Setup.LogDir)
		i := slices.IndexFunc(disks, func(d *diskUse) bool { return d.data == data && d.log == log })
		if i < 0 {
			i = len(disks)
			disks = append(disks, &diskUse{data: data, log: log})
		}
		disks[i].fsyncs = append(disks[i].fsyncs, r.Fsync)
	}
	slices.SortFunc(disks, func(a, b *diskUse) int { return cmp.Or(cmp.Compare(a.log, b.log), cmp.Compare(a.data, b.data)) })
	return disks
}

// Fsyncs briefly gives the median fsync time of each disk that held the logs, as in "fsync 157 µs". It
// names the disks if there are several, and returns "" if no time is known.
func (w *Workload) Fsyncs() string { return describeFsyncs(w.Runs) }

func medianTime(times []time.Duration) time.Duration {
	sorted := slices.Sorted(slices.Values(times))
	n := len(sorted)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

func describeFsyncs(runs []*ComparedRun) string {
	var parts []string
	for _, d := range disksOf(runs) {
		text := format.Duration(medianTime(d.fsyncs))
		if d.log != "" {
			text += " with the log on " + d.log + format.If(d.data != "", " and the data on "+d.data)
		} else if d.data != "" {
			text += " on " + d.data
		}
		parts = append(parts, text)
	}
	if len(parts) > 0 {
		return "fsync " + strings.Join(parts, ", or ")
	}
	return ""
}
