package catalog

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/workloaddiff"
)

// Archived holds the workloads of an archive, which someone else may have written. Only the text of a
// workload is taken from it, and never its plan or its consent. That text is parsed only as a workload,
// because an experiment file could name programs, hosts and other files.
type Archived struct {
	path  string
	read  func() ([]record.Workload, error)
	found []*workload.Definition
}

// NewArchived returns the workloads of the archive at a path. It calls `read` at most once, and only when needed.
func NewArchived(path string, read func() ([]record.Workload, error)) *Archived {
	return &Archived{path: path, read: sync.OnceValues(read)}
}

// Err returns the reason if the archive cannot be read.
func (a *Archived) Err() error {
	_, err := a.read()
	return err
}

func refOf(w record.Workload) string { return fmt.Sprintf("%s@%d", w.Name, w.Version) }

// isStub reports whether an import made a workload for the results of another tool.
func isStub(w record.Workload) bool { return w.Version == 0 }

// find returns the workload name@version. If the archive does not have the name, the error is `notShipped`.
func (a *Archived) find(ref string, notShipped error) (*workload.Definition, error) {
	all, err := a.read()
	if err != nil {
		return nil, fmt.Errorf("%w; the archive may have it, but: %s", notShipped, err.Error())
	}
	name, _, _ := strings.Cut(ref, "@")
	var matches []record.Workload
	var versions []string
	var imported bool
	for _, w := range all {
		switch {
		case w.Name != name:
		case isStub(w):
			imported = true
		case refOf(w) == ref:
			matches = append(matches, w)
		default:
			versions = append(versions, refOf(w))
		}
	}
	switch {
	case len(matches) == 1:
		return a.parse(matches[0])
	case len(matches) > 1:
		err := usererr.Usagef(
			"a merge left %d different workloads named %s in archive %s: name a file, or use an archive that has only one of them",
			len(matches), ref, a.path)
		return nil, usererr.With(usererr.OtherArchive, err)
	case len(versions) > 0:
		return nil, usererr.Usagef(
			"no workload %q is shipped: name a file, or a version that archive %s has: %s",
			ref, a.path, strings.Join(slices.Compact(versions), ", "))
	case imported:
		return nil, usererr.Usagef(
			"archive %s has imported results of workload %q, but not its definition: name a workload file", a.path, name)
	}
	return nil, notShipped
}

func (a *Archived) parse(w record.Workload) (*workload.Definition, error) {
	d, err := parseChecked(w)
	if err != nil {
		return nil, usererr.Usagef("workload %s of archive %s cannot be used: %v", refOf(w), a.path, err)
	}
	a.found = append(a.found, d)
	return d, nil
}

// parseChecked parses a workload, and fails unless its text is the definition that the archived runs executed.
func parseChecked(w record.Workload) (*workload.Definition, error) {
	d, err := workload.ParseArchived(refOf(w), w.Source, w.SHA256)
	if err != nil {
		return nil, err
	}
	if d.SHA256() != w.SHA256 || d.Ref() != refOf(w) {
		return nil, fmt.Errorf("its text does not match the definition that was executed (sha256 %.12s)", w.SHA256)
	}
	return d, nil
}

// Origin says that a definition is from the archive, or returns "" if it is not.
func (a *Archived) Origin(d *workload.Definition) string {
	if !slices.Contains(a.found, d) {
		return ""
	}
	return fmt.Sprintf("workload %s is from archive %s (sha256 %.12s)", d.Ref(), a.path, d.SHA256())
}

// Conflicts describes the archived workloads that have the name and version of a definition, but another load.
// It returns nil if the archive cannot be read; see [Archived.Err].
func (a *Archived) Conflicts(d *workload.Definition) (notes []string) {
	all, _ := a.read()
	for _, w := range all {
		if refOf(w) != d.Ref() || w.SHA256 == d.SHA256() {
			continue
		}
		note := fmt.Sprintf("archive %s has another workload named %s (sha256 %.12s)", a.path, d.Ref(), w.SHA256)
		archived, err := parseChecked(w)
		if err == nil {
			fields := moreslices.Map(workloaddiff.Between(archived, d), func(c workloaddiff.Change) string { return c.Field })
			note += ", which differs in " + format.JoinFew(fields, ", ")
		}
		notes = append(notes, note)
	}
	return notes
}
