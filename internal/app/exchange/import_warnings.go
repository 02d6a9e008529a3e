package exchange

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// threadsAssumedMark is a placeholder in a run's warnings while the run's UID is derived
// from its content. If this text changed, importing a file again would duplicate its runs.
const threadsAssumedMark = "the number of threads is not given, and taken for 1"

// addImportWarnings must be called after the UID is derived. It also sets the origin of a
// run that has no origin.
func addImportWarnings(r *record.Run, origin record.Origin, threadsUnknown bool) {
	if i := slices.Index(r.Warnings, threadsAssumedMark); i >= 0 {
		r.Warnings = slices.Concat(r.Warnings[:i], r.Warnings[i+1:])
		w := warning.ThreadsAssumed.New()
		if threadsUnknown {
			w = warning.ThreadsUnknown.New()
		}
		restoreWarning(r, w)
	}
	if r.Origin != nil {
		return
	}
	r.Origin = &origin
	if origin.Kind == record.Published {
		warning.Add(r, warning.Published.New(warning.String("source", origin.Source)))
	} else {
		warning.Add(r, warning.Imported.New(warning.String("source", origin.Source)))
	}
}

// markInvalid invalidates each phase that has a row marked as invalid, unless the row's failures explain the mark.
// It must be called after the UID is derived, so that a run is the same with and without that column, and after the
// phases are named.
func (r *importedRun) markInvalid(summaries []int) {
	marked := map[string]bool{}
	for _, i := range summaries {
		w := warning.ImportedInvalid.New()
		w.Phase = r.Summaries[i].Phase
		if !marked[w.Phase] && !warning.MostlyFailed(&r.Summaries[i], nil) {
			marked[w.Phase] = true
			restoreWarning(&r.Run, warning.Named("", w))
		}
	}
}

// restoreWarning adds a warning of which an exported run may already have the text, but not the code.
func restoreWarning(r *record.Run, w record.Warning) {
	warning.Remove(r, w)
	warning.Add(r, w)
}

// maxWarnings is how many warnings of one kind an import reports.
const maxWarnings = 10

func (im *Importer) warn(kind, format string, args ...any) {
	im.warned[kind]++
	if im.warned[kind] <= maxWarnings {
		im.warnings = append(im.warnings, fmt.Sprintf(format, args...))
	}
}

// warnOnce adds a warning about the current line, unless the file already has a warning of
// that kind.
func (c *collector) warnOnce(kind, format string, args ...any) {
	if !c.once[kind] {
		c.once[kind] = true
		c.warn(kind, "%s:%d: %s", c.file, c.line, fmt.Sprintf(format, args...))
	}
}
