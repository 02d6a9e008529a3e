package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/exchange"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/published"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/workloads"
)

// importCommand brings in figures that benchctl did not measure.
func (a *app) importCommand() *cobra.Command {
	var as, source string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "import FILE... [--format benchfmt|csv] [--published SOURCE] | import --published NAME",
		Short: "Bring in the figures of other tools, or published ones",
		Long: `Bring figures that benchctl did not measure into the archive, as runs that say so
wherever they are shown. Of what a file does not say, such as the machine or what
a store guarantees, it is not known, and equals nothing.

FILE is what Go's benchmarks print, with a line above it that names the store, or
CSV with the columns of ` + "`benchctl export --format csv`" + `, as far as they are there
(docs/format/export.md). --published SOURCE says that the figures were published,
and where. Without a FILE it is the name of published figures that benchctl
carries: ` + strings.Join(published.Names(), ", ") + `.

What the archive has already is not brought in again.`,
		Example: `  benchctl import --published zookeeper-vs-etcd
  benchctl import results.csv --published 'A paper, table 2'`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			runs, err := a.given(cmd.Context(), args, exchange.Format(as), source)
			if err != nil {
				return err
			}
			into, err := a.writeArchive(cmd.Context(), func(old *archive.Archive) error {
				return old.CheckWorkloads(cmd.Context(), workloadsOf(runs)...)
			})
			if err != nil {
				return err
			}
			defer into.Close()
			ids, err := into.Import(cmd.Context(), a.command(), runs)
			if err != nil {
				return err
			}
			imported := imported{Archive: a.archivePath, Runs: append([]int64{}, ids...), Known: len(runs) - len(ids)}
			if asJSON {
				return report.WriteJSON(a.json, imported)
			}
			fmt.Fprintln(a.stdout, imported)
			return nil
		},
	}
	cmd.Flags().StringVar(&as, "format", "", "`FORMAT`: benchfmt or csv (default csv if FILE ends so, else benchfmt)")
	cmd.Flags().StringVar(&source, "published", "", "where the figures were published, or the `NAME` of some that benchctl carries")
	jsonFlag(cmd, &asJSON)
	return cmd
}

// workloadsOf returns the distinct workloads of imported runs.
func workloadsOf(runs []archive.External) []record.Workload {
	var loads []record.Workload
	for _, r := range runs {
		if !slices.ContainsFunc(loads, func(w record.Workload) bool { return w.SHA256 == r.Load.SHA256 }) {
			loads = append(loads, r.Load)
		}
	}
	return loads
}

// imported is what an import has changed.
type imported struct {
	Archive string  `json:"archive"`
	Runs    []int64 `json:"runs"`  // that were brought in
	Known   int     `json:"known"` // how many others were there
}

func (i imported) String() string {
	known := ""
	if i.Known > 0 {
		known = fmt.Sprintf("; %s there already", format.Count(i.Known, "run"))
	}
	return fmt.Sprintf("imported %s into %s%s", format.Count(len(i.Runs), "run"), i.Archive, known)
}

// given reads the runs of files, or those of figures that benchctl carries.
func (a *app) given(ctx context.Context, files []string, as exchange.Format, source string) ([]archive.External, error) {
	loads, err := a.loads(ctx)
	if err != nil {
		return nil, err
	}
	switch set, known := published.Find(source); {
	case len(files) == 0 && source == "":
		return nil, usagef("name the files to import, or with --published figures that benchctl carries: %s", strings.Join(published.Names(), ", "))
	case len(files) == 0 && as != "":
		return nil, usagef("--format is that of a file: name one, or leave it out")
	case len(files) == 0 && !known:
		return nil, usagef("--published %q is none of the figures that benchctl carries%s: %s; name a FILE if they are in one", source, spelling.Meant(source, published.Names()), strings.Join(published.Names(), ", "))
	case len(files) == 0:
		return exchange.ReadPublished(set, loads)
	}
	var all []archive.External
	for _, file := range files {
		runs, err := a.readFigures(file, as, source, loads)
		if err != nil {
			return nil, err
		}
		all = append(all, runs...)
	}
	return all, nil
}

// readFigures reads a file, and says what of it has no place.
func (a *app) readFigures(file string, as exchange.Format, source string, loads exchange.Loads) ([]archive.External, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, usagef("read the figures: %w", err)
	}
	defer f.Close()
	if as == "" {
		as = exchange.Benchfmt
		if strings.HasSuffix(file, ".csv") {
			as = exchange.CSV
		}
	}
	origin := record.Origin{Kind: record.External, Source: file}
	if source != "" {
		origin = record.Origin{Kind: record.Published, Source: source}
	}
	runs, left, err := exchange.Read(file, f, as, origin, loads)
	if errors.Is(err, exchange.ErrFormat) {
		return nil, &usageError{err}
	}
	if err != nil {
		return nil, err
	}
	if len(left) > 0 {
		report.Notes(a.stderr, "!", []string{fmt.Sprintf("%s: an archive has no place for %s, which is left out", file, strings.Join(left, ", "))})
	}
	return runs, nil
}

// loads finds workloads among those of the archive, if there is one, and those that are
// shipped.
func (a *app) loads(ctx context.Context) (exchange.Loads, error) {
	var archived []record.Workload
	from, err := a.readArchive(ctx)
	if err == nil {
		defer from.Close()
		archived, err = from.Workloads(ctx)
	}
	if err != nil && !errors.Is(err, archive.ErrMissing) {
		return nil, err
	}
	return func(ref string) (record.Workload, bool) {
		for _, w := range archived {
			if ref == fmt.Sprintf("%s@%d", w.Name, w.Version) {
				return w, true
			}
		}
		d, err := workloads.Find(ref)
		if err != nil {
			return record.Workload{}, false
		}
		return exchange.LoadOf(d), true
	}, nil
}
