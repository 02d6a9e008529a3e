package runcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/workloads"
)

// keptVersions holds the versions that the same command last ran in the archive. A name without a
// version keeps them, so that an upgrade of benchctl does not change what a job measures. A new command takes
// the versions of an earlier command that differs only by its options, so that the two can be compared.
type keptVersions struct {
	suite     string         // name@version
	workloads map[string]int // see catalog.Catalog.Versions
	// otherOptions means that the versions come from a command with other options.
	otherOptions bool
}

// readKeptVersions warns if the archive cannot be read, because the newest versions then apply.
func readKeptVersions(ctx context.Context, a *cmdenv.App) keptVersions {
	from, err := a.OpenQuietly(ctx)
	if errors.Is(err, archive.ErrMissing) || err != nil && archive.CheckWritable(ctx, a.ArchivePath) != nil {
		return keptVersions{} // the first run creates the archive, or reports why it cannot
	}
	var kept keptVersions
	if err == nil {
		defer from.Close()
		from.OnDamage(func(archive.Problem) {}) // the commands that show results report corrupt runs
		kept, err = lastVersions(ctx, from, a.Command())
	}
	if err != nil && ctx.Err() == nil {
		note := fmt.Sprintf("the versions that this command last ran are unknown, so a name without a version means the newest: %v", err)
		tables.WriteNotes(a.Stderr, "!", []string{note})
	}
	return kept
}

// lastVersions reads the versions that a command line last ran. If that experiment had
// several versions of a workload, it returns the highest.
func lastVersions(ctx context.Context, from *archive.Archive, command string) (kept keptVersions, _ error) {
	invocations, err := from.Invocations(ctx)
	if err != nil {
		return kept, err
	}
	invocations = slices.DeleteFunc(invocations, func(i record.Invocation) bool { return i.RerunOf != 0 }) // these have older versions
	exact := nextcommand.Fingerprint(command)
	withoutOptions := nextcommand.FingerprintWithoutOptions(command)
	matches := func(i record.Invocation) bool { return i.Command == exact }
	// A job's own versions come first, so that another job cannot change what it measures.
	if !slices.ContainsFunc(invocations, matches) {
		kept.otherOptions = true
		matches = func(i record.Invocation) bool { return i.WithoutOptions == withoutOptions }
	}
	order := map[string]int{} // of the command's experiments, from 1
	for _, i := range invocations {
		if exact != "" && matches(i) {
			order[strconv.FormatInt(i.Experiment, 10)] = len(order) + 1
			kept.suite = i.Suite
		}
	}
	if len(order) == 0 {
		return kept, nil
	}
	kept.workloads = map[string]int{}
	newest := map[string]int{} // the last experiment with each workload, which an interrupted one may lack
	err = from.Values(ctx, []string{"experiment", "workload", "workload-version"}, func(_ int64, values []string) {
		at, name := order[values[0]], values[1]
		version, err := strconv.Atoi(values[2])
		if err != nil || at == 0 || at < newest[name] {
			return
		}
		if at > newest[name] || version > kept.workloads[name] {
			newest[name] = at
			kept.workloads[name] = version
		}
	})
	return kept, err
}

// describe says which names of a spec stand for a superseded version, and how to move on. It returns ""
// if none does. `arguments` are those of the command.
func (k keptVersions) describe(spec experiment.Spec, arguments []string) string {
	var older, newer []string
	if spec.Suite != nil && spec.Suite.Ref == k.suite {
		newest, err := suites.Find(arguments[0])
		if err == nil && newest.Ref() != k.suite {
			older = append(older, k.suite)
			newer = append(newer, newest.Ref())
		}
	}
	for _, w := range spec.Workloads {
		d := w.Definition
		if !w.Unversioned || k.workloads[d.Name] != d.Version || slices.Contains(older, d.Ref()) {
			continue
		}
		newest, err := workloads.Find(d.Name)
		if err == nil && newest.Version > d.Version {
			older = append(older, d.Ref())
			newer = append(newer, newest.Ref())
		}
	}
	if len(older) == 0 {
		return ""
	}
	return fmt.Sprintf("keeping %s, %s; to move on, name %s once", strings.Join(older, ", "), k.reason(), strings.Join(newer, ", "))
}

// reason returns a clause that says where the versions come from.
func (k keptVersions) reason() string {
	if k.otherOptions {
		return "which this command last ran with other options"
	}
	return "which this command last ran"
}
