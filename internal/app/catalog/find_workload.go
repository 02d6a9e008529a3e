// Package catalog finds the workload or the experiment that an argument names.
package catalog

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ycsb"
	"github.com/benchctl/benchctl/workloads"
)

// Catalog finds a workload in a file, among the built-in ones or in an archive, in that order. The zero value has no archive.
type Catalog struct {
	Versions map[string]int // the version that the bare name of a built-in workload stands for
	Archived *Archived
}

// Load reads an experiment file, and then sets `fromFile`. For a workload's name or file, it
// returns the default specification, to which the caller adds the stores.
func (c Catalog) Load(ref string) (spec experiment.Spec, fromFile bool, err error) {
	var definition *workload.Definition
	var threads int
	if isFile(ref) || isLocalFile(".", ref) {
		source, err := readSource(ref)
		if err != nil {
			return spec, false, err
		}
		if experiment.IsFile(source) {
			spec, err = c.parseExperiment(ref, source)
			return spec, true, err
		}
		definition, threads, err = parseWorkload(ref, source)
		if err != nil {
			return spec, false, err
		}
	} else if definition, err = c.FindWorkload(ref); err != nil {
		return spec, false, err
	}
	spec = experiment.Defaults()
	spec.Workloads = []experiment.Workload{{Definition: definition, Unversioned: ref == definition.Name}}
	spec.Seed = definition.Seed
	if definition.Timeout > 0 {
		spec.Timeout = definition.Timeout
	}
	if threads > 0 {
		spec.Threads = []int{threads}
	}
	return spec, false, nil
}

// isFile reports whether ref names a file rather than a built-in workload.
func isFile(ref string) bool {
	return strings.ContainsAny(ref, "/\\") || strings.HasSuffix(ref, ".yaml") || strings.HasSuffix(ref, ".yml")
}

// isLocalFile reports whether a bare name, such as YCSB's workloada, is a file in a
// directory. A built-in workload of the same name takes precedence.
func isLocalFile(directory, ref string) bool {
	if info, err := os.Stat(filepath.Join(directory, ref)); err != nil || !info.Mode().IsRegular() {
		return false
	}
	_, err := workloads.Find(ref)
	return err != nil
}

// parseWorkload parses a workload file that holds YAML or YCSB properties. Only YCSB
// properties have a thread count, so `threads` is 0 for YAML.
func parseWorkload(path string, source []byte) (definition *workload.Definition, threads int, err error) {
	if !ycsb.IsFile(path, source) {
		definition, err = workload.Parse(path, source)
		return definition, 0, err
	}
	if definition, threads, err = ycsb.Parse(path, source); err != nil {
		return nil, 0, usererr.MarkUsage(err)
	}
	return definition, threads, nil
}

// standardInput is the conventional name for standard input. benchctl rejects it with a
// hint.
const standardInput = "-"

// readSource reads a workload or experiment file, up to the size limit. It reads the file
// only once, because it may be a pipe.
func readSource(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, usererr.Usagef("read the workload: %v", err)
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return nil, usererr.Usagef("%s is a directory: name a file in it", path)
	}
	source, err := io.ReadAll(io.LimitReader(f, workload.MaxSource+1))
	if err != nil {
		return nil, usererr.Usagef("read the workload: %v", err)
	}
	return source, nil
}

// parseExperiment parses an experiment file. Workload paths in the file are relative to
// the file's directory.
func (c Catalog) parseExperiment(path string, source []byte) (experiment.Spec, error) {
	directory := filepath.Dir(path)
	if strings.HasPrefix(path, "/dev/") || strings.HasPrefix(path, "/proc/") {
		directory = "." // a pipe has no directory
	}
	spec, err := experiment.ParseFile(path, source, func(named string) (*workload.Definition, error) {
		if (isFile(named) || isLocalFile(directory, named)) && !filepath.IsAbs(named) {
			named = filepath.Join(directory, named)
			if !isFile(named) {
				named = "./" + named
			}
		}
		return c.FindWorkload(named)
	})
	if err != nil {
		return spec, err
	}
	if _, err := results.CriteriaOf(spec.Gate); err != nil {
		return spec, &workload.Error{File: path, Line: 1, Column: 1, Msg: err.Error()}
	}
	return spec, nil
}

// FindWorkload reads a workload from a file, or finds it by its name.
func (c Catalog) FindWorkload(ref string) (*workload.Definition, error) {
	if ref == standardInput {
		return nil, usererr.Usagef("%s is not a workload: use /dev/stdin to read a workload from standard input", ref)
	}
	if !isFile(ref) && !isLocalFile(".", ref) {
		return c.findByName(ref)
	}
	source, err := readSource(ref)
	if err != nil {
		return nil, err
	}
	definition, _, err := parseWorkload(ref, source)
	return definition, err
}

func (c Catalog) findByName(ref string) (*workload.Definition, error) {
	definition, notShipped := c.findBuiltIn(ref)
	if notShipped == nil {
		return definition, nil
	}
	if c.Archived == nil {
		return nil, usererr.MarkUsage(notShipped)
	}
	return c.Archived.find(ref, usererr.MarkUsage(notShipped))
}

func (c Catalog) findBuiltIn(ref string) (*workload.Definition, error) {
	if version, listed := c.Versions[ref]; listed {
		definition, err := workloads.Find(fmt.Sprintf("%s@%d", ref, version))
		if err == nil {
			return definition, nil
		}
	}
	return workloads.Find(ref)
}
