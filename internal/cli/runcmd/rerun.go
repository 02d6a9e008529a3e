package runcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Rerun returns the command `benchctl rerun`.
func Rerun(a *cmdenv.App) *cobra.Command {
	f := &runFlags{}
	cmd := &cobra.Command{
		Use:   "rerun EXPERIMENT [STORE...]",
		Short: "Measure an archived experiment again, or other stores in the same way",
		Long: `Measure an archived experiment again, as a new one, and say what changed.
EXPERIMENT is a number or "last". The archive supplies the settings, and any flag
of run replaces one. With STORE, those stores are measured instead, under the same
conditions. docs/guides/again.md says what a rerun keeps.`,
		Example: `  benchctl rerun last
  benchctl rerun 4 consul
  benchctl rerun 4 --option etcd.binary=new/etcd --label build=3.6`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return rerun(cmd.Context(), a, f, cmd.Flags(), args) },
	}
	f.register(cmd, WorkloadFlag, "resume", "allow-changed-plugin")
	registerKube(a, cmd.Flags())
	a.NotesFlag(cmd)
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { // the defaults come from the experiment, and pflag prints no default for a zero value
		flag.DefValue = map[string]string{"bool": "false", "int": "0", "uint64": "0", "duration": "0s", "string": ""}[flag.Value.Type()]
		if _, isList := flag.Value.(pflag.SliceValue); isList {
			flag.DefValue = "[]"
		}
	})
	return cmd
}

func rerun(ctx context.Context, a *cmdenv.App, f *runFlags, flags *pflag.FlagSet, args []string) error {
	err := f.checkPlot()
	if err != nil {
		return err
	}
	if len(args) > 1 && flags.Changed("store") {
		return cmdenv.Usagef("name the stores either after the experiment or in --store")
	}
	for _, stores := range args[1:] {
		if err := flags.Set("store", strings.TrimSuffix(stores, ",")); err != nil {
			return &cmdenv.UsageError{Err: err}
		}
	}
	origin, err := readOrigin(ctx, a, args[0])
	if err != nil {
		return err
	}
	spec, err := f.rerunSpec(origin, flags)
	if err != nil {
		return err
	}
	err = checkRestated(origin, spec, flags.Changed)
	if err != nil {
		return err
	}
	err = origin.Check(spec, f.trustPlan)
	if err != nil {
		return err
	}
	f.command = equivalentCommand(origin, spec, flags)
	err = run(ctx, a, f, spec, warnOfNoVerdict(origin, spec, flags, a.ArchivePath)...)
	if errors.Is(err, runner.ErrUnknownContext) {
		return fmt.Errorf("%w: name one with --kube-context", err)
	}
	return err
}

func readOrigin(ctx context.Context, a *cmdenv.App, argument string) (*runner.Origin, error) {
	id, err := cmdenv.ParseNumber(strings.TrimPrefix(argument, "experiment:"))
	if err != nil {
		return nil, cmdenv.Usagef("invalid experiment %q: want a number or \"last\"; `benchctl experiments` lists them", argument)
	}
	if id == cmdenv.Newest {
		id, err = newestExperiment(ctx, a)
		if err != nil {
			return nil, err
		}
	}
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	return runner.ReadOrigin(ctx, from, id)
}

// rerunSpec returns the spec of an archived experiment with the flags applied.
func (f *runFlags) rerunSpec(origin *runner.Origin, flags *pflag.FlagSet) (experiment.Spec, error) {
	given := flags.Changed
	typed := nextcommand.Typed(origin.Command)
	spec, err := origin.Plan.Again(typed)
	if err != nil {
		return spec, fmt.Errorf("experiment %d: %w", origin.ID, err)
	}
	spec.RerunOf = &design.Origin{Experiment: origin.ID, UID: origin.UID}
	if given("store") {
		spec.RerunOf.AddsStores = slices.ContainsFunc(f.stores, func(store string) bool { return !slices.Contains(spec.Stores, store) })
		if !slices.ContainsFunc(f.stores, func(store string) bool { return slices.Contains(spec.Stores, store) }) {
			spec.InheritLabels(origin.Plan, typed) // the stores join the origin's comparison, which other labels would split
		}
		spec.ReplaceStores(f.stores)
	} else {
		spec.ReplaceStores(spec.Stores)
	}
	if given("fair") {
		spec.DropFairChoice()
	}
	if given("require") {
		spec.Require = nil
	}
	if !given("reuse-clusters") {
		f.reuse = spec.ReuseClusters
	}
	hadBudgetFlag := origin.Plan.HasBudgetOfFlag()
	if hadBudgetFlag {
		spec.Budget = 0 // as in `run`, the flag applies only if the other flags leave something to compare
	}
	spec, err = f.override(spec, given)
	if err != nil {
		return spec, err
	}
	switch {
	case !hadBudgetFlag, given("budget"):
	case !spec.LacksRivals():
		spec.Budget = origin.Plan.Budget
	case !typed("repeat") && !given("repeat"):
		spec.Repeat = 0 // the archived number was only the budget's maximum
	}
	spec.TrimFairChoice()
	if spec.Repeat == 0 && origin.Repeats > 1 && spec.Budget == 0 && spec.LacksRivals() {
		spec.Repeat = repeatsBeside(origin, spec.RerunOf.AddsStores) // one run would allow no verdict beside the others
	}
	_, err = experiment.NewPlan(spec.Adapt()) // [runner.Runner.Prepare] reports the errors that remain
	spec, _ = spec.Unpair(err)
	if suite := spec.Suite; suite != nil {
		suite.Overridden = overriddenFlags(func(name string) bool { return given(name) || slices.Contains(suite.Overridden, name) })
	}
	return spec, nil
}

// checkRestated rejects a rerun on an existing cluster that lacks a flag with which its origin gave consent or stated a limit.
// A limit may have been what protected the cluster, and either may no longer hold.
func checkRestated(origin *runner.Origin, spec experiment.Spec, given func(flag string) bool) error {
	if !slices.ContainsFunc(spec.Setups, func(s experiment.Setup) bool { return len(s.Endpoints) > 0 }) {
		return nil
	}
	var lacking []string
	stated := consentFlags(origin.Plan.Terms)
	for _, name := range slices.Sorted(maps.Keys(stated)) {
		if !given(name) {
			lacking = append(lacking, "--"+name+" "+escape.Shell(stated[name]))
		}
	}
	if len(lacking) == 0 {
		return nil
	}
	return cmdenv.Usagef("experiment %d ran on an existing cluster, whose consent and limits are never inherited: if they still hold, add %s",
		origin.ID, strings.Join(lacking, " "))
}

// consentFlags is the inverse of [runFlags.applyConsent]. It returns the value of each flag that is needed.
func consentFlags(t design.Terms) map[string]string {
	var limits []string
	for _, name := range slices.Sorted(maps.Keys(t.NamedLimits)) {
		limits = append(limits, name+"="+exactSize(t.NamedLimits[name]))
	}
	flags := map[string]string{"allow": strings.Join(experiment.EffectNames(t.Allow), ","), "storage-limit": strings.Join(limits, ",")}
	if t.StorageLimit > 0 {
		flags["storage-limit"] = exactSize(t.StorageLimit)
	}
	if t.FreeSpace > 0 {
		flags["free-space"] = exactSize(t.FreeSpace)
	}
	if t.ConnectionLimit > 0 {
		flags["connection-limit"] = strconv.Itoa(t.ConnectionLimit)
	}
	maps.DeleteFunc(flags, func(_, value string) bool { return value == "" })
	return flags
}

func exactSize(bytes int64) string {
	return strings.NewReplacer(" ", "", ",", "").Replace(format.ExactSize(float64(bytes)))
}

// equivalentCommand returns the command of `run` or `suite run` that measures the same as a rerun, or "" if there is none.
func equivalentCommand(origin *runner.Origin, spec experiment.Spec, flags *pflag.FlagSet) string {
	var words, unset []string
	flags.Visit(func(flag *pflag.Flag) {
		if flag.Name != "trust-plan" {
			words = append(words, wordsOfFlag(flag)...)
		}
	})
	typed := nextcommand.Typed(origin.Command)
	isUnset := func(flag string) bool { return !typed(flag) && !flags.Changed(flag) }
	if flags.Changed("store") && spec.Source == "" { // the defaults depend on the stores
		setup := spec.Setups[0]
		if isUnset("nodes") && len(setup.Endpoints) == 0 {
			words = append(words, "--nodes", strings.Trim(strings.ReplaceAll(fmt.Sprint(setup.Nodes), " ", ","), "[]"))
		}
		if isUnset("repeat") && isUnset("until-decided") && spec.Repeat > 0 {
			words = append(words, "--repeat", strconv.Itoa(spec.Repeat))
		}
	}
	if flags.Changed("store") && !flags.Changed("endpoints") && typed("endpoints") {
		unset = append(unset, "endpoints")
		endpoints := spec.Setups[0].Endpoints
		for _, store := range slices.Sorted(maps.Keys(endpoints)) {
			words = append(words, "--endpoints", store+"="+strings.Join(endpoints[store], ","))
		}
	}
	if origin.Plan.Paired && !spec.Paired {
		unset = append(unset, "paired")
	}
	if origin.Plan.Budget > 0 && spec.Budget == 0 {
		unset = append(unset, "budget")
	}
	for _, name := range slices.Sorted(maps.Keys(spec.Labels)) {
		label := name + "=" + spec.Labels[name]
		if typed("label="+label) && !slices.Contains(words, label) {
			words = append(words, "--label", label)
		}
	}
	refs := origin.Plan.Workloads()
	if spec.Suite != nil {
		refs = slices.Insert(refs, 0, spec.Suite.Ref)
	}
	return nextcommand.Equivalent(origin.Command, refs, secret.Input.Args(words), unset...)
}

// wordsOfFlag returns the arguments that set a flag to its value.
func wordsOfFlag(flag *pflag.Flag) (words []string) {
	name := "--" + flag.Name
	list, isList := flag.Value.(pflag.SliceValue)
	switch value := flag.Value.String(); {
	case isList && flag.Value.Type() == "stringArray":
		for _, item := range list.GetSlice() {
			words = append(words, name, item)
		}
		return words
	case isList:
		return []string{name, strings.Join(list.GetSlice(), ",")}
	case flag.NoOptDefVal == "":
		return []string{name, value}
	case flag.NoOptDefVal == value:
		return []string{name}
	default:
		return []string{name + "=" + cmp.Or(value, flag.NoOptDefVal)}
	}
}
