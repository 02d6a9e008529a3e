package nextcommand

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// Repeat returns the command line that measures an experiment again, or "" if it has no complete plan.
func Repeat(e record.Experiment, archive string) string {
	plan, err := design.Decode(e.Plan)
	if err != nil || plan.IsImport() {
		return ""
	}
	return OnArchive(fmt.Sprintf("benchctl rerun %d", e.ID), archive)
}

// notInherited lists the flags of an archived command that apply only to that execution.
var notInherited = []string{"label", "allow", "storage-limit", "free-space", "connection-limit", "keep-data", "locked", "trust-plan",
	"archive", "report", "plot", "preset", "json", "notes", "serve", "verbose", "v"}

// Typed returns a function that reports whether a command line has a flag, given as NAME or NAME=VALUE.
// A parameter counts as its short flag.
func Typed(command string) func(flag string) bool {
	parts := partsOf(command)
	return func(flag string) bool {
		return slices.ContainsFunc(parts, func(p commandPart) bool { return p.setting() == flag || p.flag+"="+p.value == flag })
	}
}

// setting names what a flag sets. Two flags with the same setting cannot both apply.
func (p commandPart) setting() string {
	key, _, _ := strings.Cut(p.value, "=")
	switch {
	case p.flag == "param" && slices.Contains(shortParams, key):
		return key
	case p.flag == "param", slices.Contains(settings, p.flag):
		return p.flag + " " + key
	}
	return p.flag
}

// replaces reports whether a new flag takes the place of an archived one.
func (p commandPart) replaces(old commandPart) bool {
	isSetByHardware := func(flag string) bool { return flag == "disk" || flag == "fsync" || flag == "distance" }
	switch {
	case p.flag == "store" && old.flag == "option":
		store, _, _ := strings.Cut(old.value, ".")
		isMeant := func(listed string) bool { return listed == store || storename.Driver(listed) == store }
		return !slices.ContainsFunc(strings.Split(p.value, ","), isMeant)
	case p.flag == "hardware" && isSetByHardware(old.flag), isSetByHardware(p.flag) && old.flag == "hardware":
		return true
	}
	return p.setting() == old.setting()
}

// Equivalent returns the command of `run` or `suite run` that measures what a rerun does, or "" if the archived command
// is neither. `refs` has the name@version of its suite and workloads, `flags` has the rerun's arguments that are flags, and
// `unset` names further flags to remove.
func Equivalent(archived string, refs, flags []string, unset ...string) string {
	arguments, _ := splitCommand(archived)
	if subjectOf(arguments) == nil {
		return ""
	}
	var line strings.Builder
	line.WriteString("benchctl")
	for _, word := range flags {
		line.WriteString(" " + escape.Shell(word))
	}
	added := partsOf(line.String())
	words := []string{"benchctl"}
	for _, p := range partsOf(archived) {
		replaced := slices.ContainsFunc(added, func(flag commandPart) bool { return flag.replaces(p) })
		switch {
		case p.flag == "" && len(arguments) == 1: // `run` without a workload
			words = append(words, p.value, withVersion(DefaultWorkload, refs))
		case p.flag == "":
			words = append(words, withVersion(p.words[0], refs))
		case !replaced && !slices.Contains(notInherited, p.flag) && !slices.Contains(unset, p.flag):
			words = append(words, p.words...)
		}
	}
	return strings.Join(words, " ") + strings.TrimPrefix(line.String(), "benchctl")
}

func withVersion(name string, refs []string) string {
	for _, ref := range refs {
		if strings.HasPrefix(ref, name+"@") && name != "run" && name != "suite" {
			return ref
		}
	}
	return name
}
