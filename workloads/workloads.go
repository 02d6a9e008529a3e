// Package workloads holds the definitions that benchctl ships. The current version of a
// workload is in NAME.yaml, and each superseded version in NAME@VERSION.yaml. A version 1
// that differs from version 2 only in its fixed warm-up has no file: see withFixedWarmUp.
package workloads

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
)

//go:embed *.yaml
var files embed.FS

//go:embed schema.json
var schema []byte

// Schema returns the JSON Schema of definitions, for editors.
func Schema() []byte { return schema }

// All returns the current version of every shipped workload, by name.
func All() ([]*workload.Definition, error) {
	var definitions []*workload.Definition
	for _, name := range names() {
		definition, err := parse(name)
		if err != nil {
			return nil, err
		}
		definitions = append(definitions, definition)
	}
	return definitions, nil
}

// Find returns the current version of a shipped workload by its name, or any version by
// name@version.
func Find(ref string) (*workload.Definition, error) {
	name, _, versioned := strings.Cut(ref, "@")
	shipped := names()
	if !slices.Contains(shipped, name) {
		return nil, notShipped(ref, usererr.DidYouMean(name, shipped))
	}
	current, err := parse(name)
	if err != nil || !versioned || ref == current.Ref() {
		return current, err
	}
	if _, err := fs.Stat(files, ref+".yaml"); err == nil {
		return parse(ref)
	}
	if ref != name+"@1" {
		return nil, notShipped(ref, "")
	}
	second, err := Find(name + "@2") // a version 1 without a file is derived from version 2
	if err != nil {
		return nil, err
	}
	return workload.Parse(ref+".yaml", []byte(withFixedWarmUp.Replace(string(second.Text()))))
}

func notShipped(ref, suggestion string) error {
	return fmt.Errorf("no workload %q is shipped%s: `benchctl workload list` shows those that are; a file's name ends in .yaml", ref, suggestion)
}

// Fallback returns an older version of a workload, for stores that do not support an operation that version d added.
// It returns nil if d has no fallback.
func Fallback(d *workload.Definition) (*workload.Definition, error) {
	older, has := fallbacks[d.Ref()]
	if !has {
		return nil, nil
	}
	shipped, err := Find(d.Ref())
	if err != nil || shipped.SHA256() != d.SHA256() { // a user's file may have the same name
		return nil, err
	}
	return Find(older)
}

var fallbacks = map[string]string{"session-churn@3": "session-churn@2"}

// withFixedWarmUp converts the text of a workload's version 2 into its version 1. A test
// pins the hash of every version, so it catches a change to version 2 that would alter
// version 1.
var withFixedWarmUp = strings.NewReplacer("\nversion: 2\n", "\nversion: 1\n", "warmup:\n    default: auto\n", "warmup:\n    default: 1s\n")

// names returns the names of the shipped workloads.
func names() []string {
	all, _ := fs.Glob(files, "*.yaml") // fails only for a malformed pattern
	all = slices.DeleteFunc(all, func(file string) bool { return strings.Contains(file, "@") })
	for i, file := range all {
		all[i] = strings.TrimSuffix(file, ".yaml")
	}
	return all
}

func parse(name string) (*workload.Definition, error) {
	source, err := files.ReadFile(name + ".yaml")
	if err != nil {
		return nil, err
	}
	return workload.Parse(name+".yaml", source)
}
