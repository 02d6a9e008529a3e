package runcmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/app/drivergaps"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// checkFlags holds the flags of `plugin check`.
type checkFlags struct {
	setupFlags
	prefix  string
	allow   []string
	cases   []string
	output  string
	timeout time.Duration
	ready   time.Duration
	dataDir string
	format  string
	asJSON  bool

	effects []load.Effect // parsed from allow
}

func checkCommand(a *cmdenv.App) *cobra.Command {
	f := &checkFlags{}
	cmd := &cobra.Command{
		Use:   "check NAME…",
		Short: "Run the conformance suite on plugins, against a real store",
		Long: `Deploy each plugin's store, and test every feature that the plugin offers with the
conformance suite.

If a test case fails, the command names the driver's method or field to change,
and exits with code 1. A crash of the plugin gives code 3.

On an existing cluster, a case is skipped if it could fill the storage, or if it
needs a consent that --allow does not give, as for compaction or watches.`,
		Example: `  benchctl plugin check etcd
  benchctl plugin check etcd --case consistency,watch
  benchctl plugin check etcd --nodes 3 --reads sequential --option etcd.binary=/usr/bin/etcd
  benchctl plugin check etcd zookeeper raftembed memory --format markdown`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.asJSON {
				if cmd.Flags().Changed("format") && f.format != "json" {
					return cmdenv.Usagef("--json cannot be used with --format %s", f.format)
				}
				f.format = "json"
			}
			return check(cmd.Context(), a, f, args)
		},
	}
	flags := cmd.Flags()
	f.register(flags)
	registerKeyPrefix(flags, &f.prefix)
	registerAllow(flags, &f.allow)
	flags.StringSliceVar(&f.cases, "case", nil, "run only these test `CASES` (see docs/reference/plugins.md)")
	flags.StringVarP(&f.output, "output", "o", ".", "write visualizations of failures to `DIR`")
	flags.DurationVar(&f.timeout, "timeout", 5*time.Second, "count an operation as failed after `DURATION`")
	flags.DurationVar(&f.ready, "ready-timeout", node.ReadyWithin, "fail the check if a node is not ready after `DURATION`")
	flags.StringVar(&f.dataDir, "data-dir", "", "keep the nodes' data in `DIR` during the check (default $TMPDIR, else /tmp, or /var/tmp if /tmp is in memory)")
	flags.StringVar(&f.format, "format", "table", "output `FORMAT`: table, markdown (the table of features only) or json")
	flags.BoolVar(&f.asJSON, "json", false, "short for --format json")
	return cmd
}

// CheckDocument holds the conformance results of one plugin.
type CheckDocument struct {
	Plugin  string                `json:"plugin"`
	Results []jsondoc.CheckResult `json:"results"`
	// Unfilled is nil unless every case ran and none failed.
	Unfilled []drivergaps.Gap `json:"unfilled,omitzero"`

	results  []conformance.Result
	declared comparison.DeclaredSetup
}

func check(ctx context.Context, a *cmdenv.App, f *checkFlags, names []string) error {
	if err := f.read(len(names)); err != nil {
		return err
	}
	switch {
	case f.timeout <= 0:
		return cmdenv.Usagef("--timeout %v should be above 0", f.timeout)
	case f.ready <= 0:
		return cmdenv.Usagef("--ready-timeout %v should be above 0", f.ready)
	case max(f.timeout, f.ready) > limits.Duration.Duration():
		return cmdenv.Usagef("--timeout or --ready-timeout: %w", limits.Duration.Exceeded())
	}
	var err error
	if f.prefix, err = parseKeyPrefix(f.prefix); err != nil {
		return err
	}
	if f.effects, err = safety.ParseEffects(f.allow); err != nil {
		return cmdenv.Usagef("--allow: %w", err)
	}
	if err := conformance.Known(f.cases); err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	if f.format != "table" && f.format != "markdown" && f.format != "json" {
		return cmdenv.Usagef("invalid --format %q: want table, markdown or json", f.format)
	}
	console := cmdenv.NewConsole(a.Stderr)
	defer console.Clear()
	plugins := launcher.Plugins{Search: launch.NewSearch(a.Getenv), Log: pluginLogger(a, console)}
	var all []CheckDocument
	failed := 0
	for _, name := range names {
		c := CheckDocument{Plugin: name}
		if err := checkOne(ctx, a, console, plugins, f, &c); err != nil {
			return launcher.AsUsage(err)
		}
		c.Results = moreslices.Map(c.results, jsondoc.NewCheckResult)
		all = append(all, c)
		failed += len(conformance.Violations(c.results))
	}
	console.Clear()
	switch f.format {
	case "json":
		err = jsondoc.Write(a.JSON, all)
	case "markdown":
		err = functionsTable(all).WriteMarkdown(a.Stdout)
	default:
		fmt.Fprintln(a.Stdout)
		err = printFunctions(a, functionsTable(all))
		for _, c := range all {
			if c.Unfilled != nil {
				printRivals(ctx, a, plugins, c)
				printUnfilled(a, c)
			}
		}
	}
	if err == nil && failed > 0 {
		err = fmt.Errorf("%s of the suite failed: see the details above", format.Count(failed, "case"))
	}
	return err
}

// checkOne deploys a plugin's store, runs the conformance suite against it, and fills in c.
func checkOne(ctx context.Context, a *cmdenv.App, console *cmdenv.Console, plugins launcher.Plugins, f *checkFlags, c *CheckDocument) error {
	name := c.Plugin
	console.Status("%s: launching", name)
	launched, err := plugins.Start(ctx, nil, name, f.variables)
	if err != nil {
		return err
	}
	defer launched.Close()
	description, err := launched.Describe(ctx)
	if err != nil {
		return err
	}
	setup, err := f.fitted(ctx, launched, description).of(description, f.timeout)
	if err != nil {
		return err
	}
	setup.KeyPrefix = f.prefix
	guarantees, ports, err := launched.Prepare(ctx, setup)
	if err != nil {
		return err
	}
	if !setup.External && description.Exceeds(setup.Nodes) {
		return cmdenv.Usagef("%s runs on at most %s: change --nodes", name, format.Count(description.MaxNodes, "node"))
	}
	var cluster *node.Cluster
	if !setup.External && description.Has(driver.CapabilityProvision) {
		console.Status("%s: starting %s", name, format.Count(setup.Nodes, "node"))
		cluster, err = node.Deploy(ctx, node.Deployment{
			Dir: f.dataDir, Name: "check-" + name, Setup: setup, Ports: ports,
			Provision: launched.Provision, Own: launched.Own(), Initiate: launched.Initiate, Inside: launched,
			Report: func(node.LifecycleEvent) {}, Within: f.ready,
			FindLeader: launched.Leader,
		})
		if err != nil {
			return err
		}
		defer cluster.Close(false)
		setup.Endpoints, setup.Secret = cluster.Endpoints(), cluster.Secret()
	}
	if f.format == "table" {
		fmt.Fprintf(a.Stdout, "%s, %s: %s\n", name, format.Count(setup.Nodes, "node"), guarantees.Promise())
	}
	suite, err := conformance.Begin(ctx, conformance.Subject{Plugin: launched.Client, Setup: setup, Allow: f.effects})
	if err != nil {
		return err
	}
	console.Status("%s: running the first case", name)
	c.declared = comparison.DeclaredSetup{Setup: setup, Guarantees: guarantees}
	c.results, err = suite.Check(ctx, f.cases, func(r *conformance.Result) {
		console.Clear()
		if r.Verdict == conformance.Failed {
			err := drawFailure(a, r, filepath.Join(f.output, "check-"+name+"-"+r.Case+".html"))
			if err != nil {
				fmt.Fprintf(a.Stderr, "cannot visualize the failing history: %v\n", err)
			}
		}
		folded := r.Verdict == conformance.Lacking && r.Detail == "" && len(f.cases) == 0 && !a.Verbose
		if f.format == "table" && !folded || r.Verdict == conformance.Failed {
			printResult(a, f.format, name, *r)
		}
		console.Status("%s: finished %s", name, r.Case)
	})
	if errors.Is(err, client.ErrPlugin) {
		if crash := launched.Crash("during the conformance suite"); crash != nil {
			return crash
		}
	}
	if err == nil && f.format == "table" {
		fmt.Fprintf(a.Stdout, "  %s\n", countVerdicts(c.results))
	}
	if err != nil || len(f.cases) > 0 || len(conformance.Violations(c.results)) > 0 {
		return err
	}
	subject := drivergaps.Subject{Plugin: launched, Description: description, Setup: setup, Guarantees: guarantees, Cluster: cluster}
	c.Unfilled, err = f.findUnfilled(ctx, subject)
	return err
}

// countVerdicts returns a line such as "13 passed, 0 failed, 34 not offered, 0 skipped".
func countVerdicts(results []conformance.Result) string {
	counts := map[conformance.Verdict]int{}
	for _, r := range results {
		counts[r.Verdict]++
	}
	return fmt.Sprintf("%d passed, %d failed, %d not offered, %d skipped",
		counts[conformance.Passed], counts[conformance.Failed], counts[conformance.Lacking], counts[conformance.Skipped])
}

// printResult prints the result of one case. Unless the format is table, it prints to
// standard error so that standard output stays valid.
func printResult(a *cmdenv.App, format, name string, r conformance.Result) {
	out, text := a.Stdout, r.Proven
	if format != "table" {
		out = a.Stderr
		fmt.Fprint(out, name+": ")
	}
	sign := "✓"
	switch r.Verdict {
	case conformance.Failed:
		sign, text = "✗", "FAILED"
	case conformance.Lacking:
		sign, text = "–", notOffered
	case conformance.Skipped:
		sign, text = "–", "skipped"
	}
	if text != "" && r.Detail != "" {
		text += ": "
	}
	fmt.Fprintf(out, "  %s %-26s %s\n", sign, r.Case, text+r.Detail)
	if r.Suspect != "" {
		fmt.Fprintf(out, "      look at %s\n", r.Suspect)
	}
	for line := range strings.Lines(conformance.Table(r.History)) {
		fmt.Fprint(out, "      "+line)
	}
	if r.Picture != "" {
		fmt.Fprintf(out, "      visualization: %s\n", r.Picture)
	}
}

// printFunctions folds the features that no plugin offers into one line.
func printFunctions(a *cmdenv.App, t tables.Table) error {
	var offered [][]string
	var lacking []string
	for _, row := range t.Rows {
		if slices.ContainsFunc(row[1:], func(cell string) bool { return cell != notOffered }) {
			offered = append(offered, row)
		} else {
			lacking = append(lacking, row[0])
		}
	}
	if len(lacking) < 2 || offered == nil {
		return t.Write(a.Stdout)
	}
	t.Rows = offered
	err := t.Write(a.Stdout)
	fmt.Fprintf(a.Stdout, "\n%s: %s\n", notOffered, strings.Join(lacking, ", "))
	return err
}

const notOffered = "not offered"

// functionsTable returns the conformance results with a row per feature and a column per
// plugin.
func functionsTable(all []CheckDocument) tables.Table {
	t := tables.Table{Columns: []tables.Column{{Name: "function"}}}
	for _, c := range all {
		t.Columns = append(t.Columns, tables.Column{Name: c.Plugin})
	}
	for _, function := range conformance.Functions() {
		row := []string{string(function)}
		for _, c := range all {
			row = append(row, conformance.Proven(c.results, function))
		}
		if row[1] != "" { // empty if none of the feature's cases ran
			t.Rows = append(t.Rows, row)
		}
	}
	return t
}

// drawFailure writes the history of a failed case, if it has one.
func drawFailure(a *cmdenv.App, r *conformance.Result, file string) error {
	page, err := r.HistoryPage()
	if err != nil || page == nil {
		return err
	}
	err = cmdenv.MakeOutputDir(filepath.Dir(file))
	if err != nil {
		return err
	}
	written, err := a.WriteOwn(file, cmdenv.Writing(page))
	if err == nil {
		r.Picture = written
	}
	return err
}
