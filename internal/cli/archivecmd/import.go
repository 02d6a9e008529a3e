package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/workloads"
)

// adviseMerge completes the error for an archive that was given as a file to import.
func adviseMerge(a *cmdenv.App, file string, err error) error {
	given, givenErr := os.Stat(file)
	own, ownErr := os.Stat(a.ArchivePath)
	if givenErr == nil && ownErr == nil && os.SameFile(given, own) {
		return fmt.Errorf("%s is the archive that the import would write to, so its runs are already there", file)
	}
	return fmt.Errorf("%w: to add an archive's runs, use `benchctl archive merge %s%s`", err, escape.Shell(file), a.ArchiveFlag())
}

// importFlags say how to read the files of an import.
type importFlags struct {
	format, source  string
	columns, values []string
}

// Import returns the command `benchctl import`.
func Import(a *cmdenv.App) *cobra.Command {
	var f importFlags
	var asJSON, dryRun bool
	cmd := &cobra.Command{
		Use:   "import FILE... [--set NAME=VALUE] [--column HEADING=MEANING] | import --published NAME",
		Short: "Import results from other tools or from publications",
		Long: `Import results that benchctl did not measure. They become runs that are marked as
imported wherever they appear. Anything that the file omits, such as the machine
or the store's guarantees, is unknown. A comparison of two stores never assumes that
unknown values are equal, and neither does a gate.

FILE is a CSV table with one result in each row, or Go benchmark output (see
docs/reference/export.md). If something is missing, the error gives the flags to add.
Without FILE, --published names a bundled set of results: ` + strings.Join(published.Names(), ", ") + `.

Results that are already in the archive are skipped.`,
		Example: `  benchctl import --published zookeeper-vs-etcd
  benchctl import redis.csv --set store=redis --set threads=50
  benchctl import tails.csv --column tail=p99:ms --dry-run
  benchctl import results.csv --published 'A paper, table 2'`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			defer cmdenv.LimitHeap()()
			defer cmdenv.CollectRarely()()
			runs, err := readImport(cmd.Context(), a, args, f)
			if err != nil {
				return err
			}
			err = recognizeStored(cmd.Context(), a, args, runs)
			if err != nil {
				return err
			}
			if dryRun {
				return previewImport(cmd.Context(), a, args, runs, asJSON)
			}
			into, err := a.WriteArchive(cmd.Context(), func(old *archive.Archive) error {
				return old.CheckWorkloads(cmd.Context(), workloadsOf(runs)...)
			})
			if err != nil {
				return err
			}
			defer into.Close()
			holders, err := into.ExperimentsHolding(cmd.Context(), runs)
			if err != nil {
				return err
			}
			amended, err := into.CountAmendments(cmd.Context(), runs)
			if err != nil {
				return err
			}
			overlap, err := findOverlap(cmd.Context(), a, into.Archive, args, runs)
			if err != nil {
				return err
			}
			ids, err := into.Import(cmd.Context(), a.Command(), runs)
			if err != nil {
				return err
			}
			if len(ids) > 0 {
				err = adviseReplacing(cmd.Context(), a, into.Archive, overlap, ids)
			}
			if err != nil {
				return err
			}
			invalid, err := countAddedInvalid(cmd.Context(), into.Archive, runs, ids)
			if err != nil {
				return err
			}
			imported := Imported{
				Archive: a.ArchivePath,
				Runs:    append([]int64{}, ids...),
				Known:   len(runs) - len(ids),
				KnownIn: append([]int64{}, holders...),
				Amended: amended,
				Invalid: invalid,
			}
			if asJSON {
				return jsondoc.Write(a.JSON, imported)
			}
			fmt.Fprintln(a.Stdout, imported.String()+skippedClause(runs))
			return nil
		},
	}
	cmd.Flags().StringVar(&f.format, "format", "", "input `FORMAT`: benchfmt or csv (default: detected from the file's name and content)")
	cmd.Flags().StringVar(&f.source, "published", "", "the `SOURCE` that published the results, or the name of a bundled set")
	cmd.Flags().StringArrayVar(&f.values, "set", nil, "give a `NAME=VALUE` that a table lacks, such as store=etcd, threads=50 or latency_unit=ms")
	cmd.Flags().StringArrayVar(&f.columns, "column", nil, "read a column as `HEADING=MEANING`, such as tail=p99:ms, size=param.size or host=ignore; "+
		"'*=ignore' ignores all other unknown columns")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the first rows as they would be stored, and change nothing")
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// workloadsOf returns the distinct workloads of imported runs.
func workloadsOf(runs []archive.External) []record.Workload {
	var loads []record.Workload
	seen := map[string]bool{}
	for _, r := range runs {
		if !seen[r.Load.SHA256] {
			seen[r.Load.SHA256] = true
			loads = append(loads, r.Load)
		}
	}
	return loads
}

// Imported is the result of an import.
type Imported struct {
	Archive string  `json:"archive"`
	Runs    []int64 `json:"runs"`     // ids of the new runs
	Known   int     `json:"known"`    // number of runs that were already in the archive
	KnownIn []int64 `json:"known_in"` // the experiments that hold those runs
	Amended int     `json:"amended"`  // number of those runs to which the import added their failures, a mark as invalid or a workload version
	Invalid int     `json:"invalid"`  // number of invalid results in the new runs
}

func (i Imported) String() string {
	known := ""
	if i.Known > 0 {
		known = fmt.Sprintf("; %s already in the archive", format.Count(i.Known, "run"))
	}
	if i.Amended > 0 {
		known += fmt.Sprintf("; added what this import states to %d of them", i.Amended)
	}
	if len(i.KnownIn) > 0 {
		known += "\nthe skipped runs stay in " + nameNumbers("experiment", i.KnownIn) + ", so repeat this import if you remove them"
	}
	return fmt.Sprintf("imported %s into %s%s%s", format.Count(len(i.Runs), "run"), i.Archive, invalidClause(i.Invalid), known)
}

// readImport reads the runs of files, or of a bundled set of published results.
func readImport(ctx context.Context, a *cmdenv.App, files []string, f importFlags) ([]archive.External, error) {
	as := exchange.Format(f.format)
	source := f.source
	set, known := published.Find(source)
	switch names := published.Names(); {
	case len(files) == 0 && source == "":
		return nil, cmdenv.Usagef("name the files to import, or use --published with one of: %s", strings.Join(names, ", "))
	case len(files) == 0 && (as != "" || len(f.columns)+len(f.values) > 0):
		return nil, cmdenv.Usagef("--format, --set and --column apply to files: name a file, or omit the flag")
	case len(files) == 0 && !known:
		return nil, cmdenv.Usagef("--published %s is not a bundled result set%s: choose from %s, or name a FILE",
			input.Quote(source), usererr.DidYouMean(source, names), strings.Join(names, ", "))
	}
	archived := map[string]record.Workload{}
	imported := map[string]int{} // the highest version in earlier imports, by name
	loads := func(ref string) (record.Workload, bool) {
		_, err := workloads.Find(ref)
		if err == nil && imported[ref] > 0 && source == "" { // a new release must not end a series
			ref = fmt.Sprintf("%s@%d", ref, imported[ref])
		}
		if w, ok := archived[ref]; ok {
			return w, true
		}
		d, err := workloads.Find(ref)
		if err != nil {
			return record.Workload{}, false
		}
		load := exchange.LoadOf(d)
		if w := archived[fmt.Sprintf("%s@%d", load.Name, load.Version)]; w.SHA256 == load.SHA256 {
			load.Source = w.Source // an earlier release may have derived UIDs from this text
		}
		return load, true
	}
	importer := exchange.NewImporter(loads)
	if err := f.applyTo(importer); err != nil {
		return nil, err
	}
	if err := readKnownNames(ctx, a, archived, imported, importer); err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return exchange.ReadPublished(set, loads)
	}
	for _, file := range files {
		err := addImportFile(importer, file, as, source)
		if errors.Is(err, exchange.ErrIsArchive) {
			return nil, adviseMerge(a, file, err)
		}
		if err != nil {
			return nil, err
		}
	}
	runs, warnings, err := importer.SharedRuns()
	if missing, ok := errors.AsType[*exchange.IncompleteError](err); ok {
		return nil, fmt.Errorf("%w\n%s", err, completeImport(a, missing))
	}
	if err != nil {
		return nil, err
	}
	tables.WriteNotes(a.Stderr, "·", importer.Readings())
	tables.WriteNotes(a.Stderr, "!", append(warnings, unversionedWarnings(runs, archived)...))
	return runs, nil
}

func (f importFlags) applyTo(importer *exchange.Importer) error {
	for _, column := range f.columns {
		heading, meaning, found := strings.CutLast(column, "=") // a heading may contain the sign
		if !found {
			return cmdenv.Usagef("--column %s: write HEADING=MEANING, such as tail=p99:ms", input.Quote(column))
		}
		if err := importer.NameColumn(heading, meaning); err != nil {
			return cmdenv.Usagef("--column %s: %w", input.Quote(column), err)
		}
	}
	for _, pair := range f.values {
		name, value, found := strings.Cut(pair, "=")
		if !found {
			return cmdenv.Usagef("--set %s: write NAME=VALUE, such as store=etcd", input.Quote(pair))
		}
		if err := importer.SetValue(name, value); err != nil {
			return cmdenv.Usagef("--set %s: %w", input.Quote(name), err)
		}
	}
	return nil
}

// completeImport lists a table's headings, and repeats the command with the flags that it still needs.
func completeImport(a *cmdenv.App, missing *exchange.IncompleteError) string {
	var command strings.Builder
	command.WriteString(a.Command())
	advice := "check the added flags, and run:"
	for _, answer := range missing.Answers {
		if answer.Heading == "" {
			command.WriteString(" --set " + escape.Shell(answer.Text))
		} else {
			command.WriteString(" --column " + escape.Shell(answer.Heading+"="+answer.Text))
		}
		if answer.Text != strings.ToLower(answer.Text) || answer.Heading == "HEADING" {
			advice = "fill in the words in capitals, and run:"
		}
	}
	const headingsPerLine = 12 // a long line would be shortened
	var lines []string
	for some := range slices.Chunk(missing.Headings, headingsPerLine) {
		lines = append(lines, strings.Join(some, ", "))
	}
	lines = []string{"headings: " + strings.Join(lines, ",\n")}
	if missing.LacksThreads {
		lines = append(lines, "the file has no thread count; unless it is 1, also add --set threads=N")
	}
	return strings.Join(append(lines, advice, "  "+command.String()), "\n")
}

// unversionedWarnings names the imported workloads that are unknown, although the archive has a
// workload of the same name.
func unversionedWarnings(runs []archive.External, archived map[string]record.Workload) (warnings []string) {
	for _, w := range workloadsOf(runs) {
		for _, ref := range slices.Sorted(maps.Keys(archived)) {
			if w.Version == 0 && archived[ref].Name == w.Name && archived[ref].Version > 0 {
				warnings = append(warnings, fmt.Sprintf("the results of %s will not be compared with measured runs of %s: "+
					"if that is their workload, write %[2]s", w.Name, ref))
			}
		}
	}
	return warnings
}

func addImportFile(importer *exchange.Importer, file string, as exchange.Format, source string) error {
	f, err := os.Open(file)
	if err != nil {
		return cmdenv.Usagef("import: %w", err)
	}
	defer f.Close()
	origin := record.Origin{Kind: record.External, Source: file}
	if source != "" {
		origin = record.Origin{Kind: record.Published, Source: source}
	}
	err = importer.Add(file, f, as, origin)
	if errors.Is(err, exchange.ErrFormat) {
		return &cmdenv.UsageError{Err: err}
	}
	return err
}

// readKnownNames collects the archive's workloads by name@version and the highest imported versions by name,
// and passes the archive's names to the importer. It does nothing if there is no archive yet.
func readKnownNames(ctx context.Context, a *cmdenv.App, archived map[string]record.Workload, imported map[string]int, importer *exchange.Importer) error {
	from, err := a.ReadArchive(ctx)
	if errors.Is(err, archive.ErrMissing) {
		return nil
	}
	if err != nil {
		return err
	}
	defer from.Close()
	all, err := from.Workloads(ctx)
	if err != nil {
		return err
	}
	for _, w := range slices.Backward(all) { // backwards, so that the first workload with a given name and version wins
		archived[fmt.Sprintf("%s@%d", w.Name, w.Version)] = w
	}
	err = from.Values(ctx, []string{"origin", "workload", "workload-version"}, func(_ int64, values []string) {
		version, _ := strconv.Atoi(values[2]) // the column is an integer
		if values[0] == string(record.External) {
			imported[values[1]] = max(imported[values[1]], version)
		}
	})
	if err != nil {
		return err
	}
	return from.Names(ctx, importer.Archived)
}
