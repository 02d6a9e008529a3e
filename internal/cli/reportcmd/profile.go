package reportcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/profiles"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Profile returns the command `benchctl profile`.
func Profile(a *cmdenv.App) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "profile [SELECT] -o DIR",
		Short: "Write the servers' profiles for go tool pprof",
		Long: `Write the profiles that ` + "`benchctl run --profile`" + ` captured, and print the commands
that open them. SELECT is a selection, as in ` + "`benchctl runs`" + `.

Each series gets a directory, with one file for each phase and kind of profile.
A file holds the sum over the nodes and the mean over the repeats.
Java Flight Recorder files are written unmerged, one for each run, phase and node.`,
		Example:     `  benchctl profile store:etcd profile:cpu+heap -o profiles`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if dir == "" {
				return cmdenv.Usagef("name the output directory with -o DIR")
			}
			if err := cmdenv.CheckOutputTarget("-o", dir); err != nil {
				return err
			}
			ctx := cmd.Context()
			from, err := a.ReadArchive(ctx)
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := cmdenv.Selected(ctx, from, args)
			if err != nil {
				return err
			}
			c, err := reader.Select(ctx, from, expression, difference.Needs{Lost: true, Alone: true})
			if err != nil {
				return a.ExplainNoRuns(ctx, from, err)
			}
			a.WarnOfUnmatched(ctx, from, c.Missing)
			f := profileFiles{App: a, dir: dir, taken: map[string]bool{}}
			for _, w := range c.Workloads {
				if err := f.workload(ctx, from, w); err != nil {
					return err
				}
			}
			if len(f.taken) == 0 {
				return errors.New("the selected complete runs have no profiles: capture some with `benchctl run --store etcd --profile cpu,heap`; " +
					"pruning deletes them")
			}
			return nil
		},
	}
	cmd.Flags().StringVarP(&dir, "output", "o", "", "write to the directory `DIR`")
	return cmd
}

// profileFiles writes profiles to a directory tree.
type profileFiles struct {
	*cmdenv.App
	dir   string
	taken map[string]bool // the directory and file paths that are already in use
}

// workload writes the profiles of each series of a workload.
func (f profileFiles) workload(ctx context.Context, from *archive.Archive, w *comparison.Workload) error {
	type subject struct {
		store, phase, kind string
		nodes, threads     int
	}
	bases := map[subject]string{}
	for _, s := range w.Series {
		groups, err := profilesOf(ctx, from, s)
		if err != nil {
			return err
		}
		if len(groups) == 0 {
			continue
		}
		dir := f.path(filepath.Join(f.dir, format.FileName(w.Name)), shortName(w, s), "")
		if err := cmdenv.MakeOutputDir(dir); err != nil {
			return err
		}
		fmt.Fprintf(f.Stdout, "# %s: %s\n", w.Ref(), s.Name)
		for _, group := range groups {
			first := group[0]
			if first.Format == profiles.JFR {
				if err := f.recordings(dir, group); err != nil {
					return err
				}
				continue
			}
			mean, err := profiles.Mean(group)
			if err != nil {
				return err
			}
			path, err := f.WriteOwn(f.path(dir, first.Phase+"."+first.Kind, ".pb.gz"), cmdenv.Writing(mean))
			if err != nil {
				return err
			}
			of := subject{s.Store, first.Phase, first.Kind, s.Rows[0].Nodes, s.Rows[0].Threads}
			diff := ""
			if base, ok := bases[of]; ok {
				diff = "-diff_base " + escape.Shell(base) + " "
			} else {
				bases[of] = path
			}
			fmt.Fprintf(f.Stdout, "go tool pprof -top %s%s\n", diff, escape.Shell(path))
		}
	}
	return nil
}

// shortName names a series by its store, and by the values that distinguish it from the
// store's other series.
func shortName(w *comparison.Workload, s *comparison.Series) string {
	var name strings.Builder
	name.WriteString(strings.ReplaceAll(s.Store, "/", "-")) // a named cluster
	for i, key := range w.Keys {
		differs := func(other *comparison.Series) bool { return other.Store == s.Store && other.Values[i] != s.Values[i] }
		if s.Values[i] != "" && slices.ContainsFunc(w.Series, differs) {
			name.WriteString("_" + selection.Short(key) + "-" + filepath.Base(s.Values[i]))
		}
	}
	return name.String()
}

// recordings writes Java Flight Recorder files. It decompresses them, because Java's tools
// cannot read compressed recordings.
func (f profileFiles) recordings(dir string, group []record.Profile) error {
	for _, p := range group {
		path := f.path(dir, fmt.Sprintf("%s.run-%d.%s", p.Phase, p.RunID, p.Node), ".jfr")
		path, err := f.StreamOwn(path, func(to io.Writer) error {
			_, err := limits.RecordingSize.Gunzip(to, p.Data)
			return err
		})
		if err != nil {
			return err
		}
		fmt.Fprintln(f.Stdout, "jfr summary", escape.Shell(path))
	}
	return nil
}

// path returns a path in dir that this command has not used yet.
func (f profileFiles) path(dir, name, extension string) string {
	stem := filepath.Join(dir, format.FileName(name))
	path := stem + extension
	for n := 2; f.taken[path]; n++ {
		path = fmt.Sprintf("%s-%d%s", stem, n, extension)
	}
	f.taken[path] = true
	return path
}

// profilesOf returns the profiles of a series' selected phases, grouped by phase and kind.
func profilesOf(ctx context.Context, from *archive.Archive, s *comparison.Series) (groups [][]record.Profile, err error) {
	var ids []int64
	var phases []string
	for _, row := range s.Rows {
		if len(row.Setup.Profile) > 0 && !slices.Contains(ids, row.ID) {
			ids = append(ids, row.ID)
		}
		if !slices.Contains(phases, row.Phase) {
			phases = append(phases, row.Phase)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	all, err := from.Profiles(ctx, ids...)
	if err != nil {
		return nil, err
	}
	for _, phase := range phases {
		byKind := map[string][]record.Profile{}
		for _, p := range all {
			if p.Phase == phase {
				byKind[p.Kind] = append(byKind[p.Kind], p)
			}
		}
		for _, kind := range slices.Sorted(maps.Keys(byKind)) {
			groups = append(groups, byKind[kind])
		}
	}
	return groups, nil
}
