package runcmd

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// releasedOrigins returns the measured experiments of the releases that match a pattern, by RELEASE/NUMBER.
func releasedOrigins(t *testing.T, pattern string) map[string]*runner.Origin {
	t.Helper()
	files, err := filepath.Glob("../testdata/compat/" + pattern + "/archive.db")
	if err != nil || len(files) == 0 {
		t.Fatalf("no archives: %v", err)
	}
	origins := map[string]*runner.Origin{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		own := filepath.Join(t.TempDir(), "archive.db")
		if err := os.WriteFile(own, content, 0o600); err != nil {
			t.Fatal(err)
		}
		from, err := archive.OpenReadOnly(t.Context(), own)
		if err != nil {
			t.Fatal(err)
		}
		invocations, err := from.Invocations(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, i := range invocations {
			name := fmt.Sprintf("%s/%d", filepath.Base(filepath.Dir(file)), i.Experiment)
			origin, err := runner.ReadOrigin(t.Context(), from, i.Experiment)
			e, _ := from.Experiment(t.Context(), i.Experiment)
			switch {
			case err == nil:
				origins[name] = origin
			case !errors.Is(err, usererr.ErrUsage) || !strings.Contains(e.Command, " import "):
				t.Errorf("%s: %v", name, err)
			}
		}
		if err := from.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return origins
}

// rerunOf returns the spec and the equivalent command of a rerun with some flags.
func rerunOf(t *testing.T, origin *runner.Origin, args ...string) (experiment.Spec, string) {
	t.Helper()
	f, cmd := &runFlags{}, &cobra.Command{}
	f.register(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	spec, err := f.rerunSpec(origin, cmd.Flags())
	if err != nil {
		t.Fatalf("%s: %v", origin.Command, err)
	}
	return spec, equivalentCommand(origin, spec, cmd.Flags())
}

// measuredIn lists what a plan measures, whatever the pairing and the repeats. Only a plugin can add shared connections.
func measuredIn(plan *experiment.Plan) []string {
	all := map[string]bool{}
	for _, run := range plan.Runs {
		run.Paired = false
		if len(run.Endpoints) > 0 {
			run.Nodes = 0
		}
		if !run.SharesConnections {
			all[fmt.Sprint(run.Combination(), run.Libraries)] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

func TestLawARerunMeasuresWhatEveryReleaseMeasured(t *testing.T) {
	planned := 0
	for name, origin := range releasedOrigins(t, "*") {
		spec, command := rerunOf(t, origin, "--allow=overload")
		plan, err := experiment.NewPlan(spec.WithWorkloadNodes().Adapt())
		if errors.Is(err, experiment.ErrMasked) && origin.Plan.CheckSecrets(origin.Plan.Runs) != nil {
			continue
		}
		if err != nil {
			t.Errorf("%s: %s: %v", name, origin.Command, err)
			continue
		}
		planned++
		if got, want := measuredIn(plan), measuredIn(origin.Plan); !slices.Equal(got, want) {
			t.Errorf("%s: %s plans\n%s\nwant\n%s", name, origin.Command, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		if !slices.Equal(plan.Require, origin.Plan.Require) || (plan.Gate == nil) != (origin.Plan.Gate == nil) || plan.Seed != origin.Plan.Seed {
			t.Errorf("%s: the targets, the gate or the seed differ", name)
		}
		if plan.NamedLimits != nil || plan.StorageLimit+plan.FreeSpace > 0 || plan.ConnectionLimit > 0 || len(plan.Allow) != 1 {
			t.Errorf("%s: consent or a limit is inherited", name)
		}
		if plan.Labels["build"] != "" || strings.Contains(command, "--label") {
			t.Errorf("%s: a label is inherited: %v, %s", name, plan.Labels, command)
		}
		if got, want := nextcommand.Fingerprint(command), nextcommand.Fingerprint(origin.Command); got != want {
			t.Errorf("%s: %s is another job than %s", name, command, origin.Command)
		}
	}
	if planned < 100 {
		t.Errorf("only %d experiments were planned", planned)
	}
}

func TestTheFlagsOfARerunReplaceArchivedSettings(t *testing.T) {
	origin := releasedOrigins(t, "1b3ea99c")["1b3ea99c/4"] // lock-takeover on etcd, and on PostgreSQL with two kinds of lock
	spec, command := rerunOf(t, origin, "--store", "etcd,nats", "--nodes", "3", "--param", "holders=5", "--label", "build=2")
	plan, err := experiment.NewPlan(spec.Adapt())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, run := range plan.Runs {
		got = append(got, fmt.Sprint(run.Store, " ", run.Nodes, " ", run.Params["holders"], " ", run.Params["session-timeout"], " ", len(run.Options)))
	}
	slices.Sort(got)
	if want := []string{"etcd 3 5 2s 0", "nats 3 5 2s 0"}; !slices.Equal(got, want) {
		t.Errorf("runs: got %q, want %q", got, want)
	}
	want := "benchctl run lock-takeover@1 --repeat 1 --param session-timeout=2s --data-dir /tmp/d --server-metrics=false " +
		"--label build=2 --nodes 3 --param holders=5 --store etcd,nats"
	if command != want {
		t.Errorf("got  %s\nwant %s", command, want)
	}
}

func TestARerunOnAnExistingClusterNeedsItsLimitsAgain(t *testing.T) {
	origin := releasedOrigins(t, "2021348d")["2021348d/20"]
	spec, _ := rerunOf(t, origin)
	err := checkRestated(origin, spec, func(flag string) bool { return flag == "free-space" })
	if err == nil || !strings.HasSuffix(err.Error(), " add --connection-limit 100") {
		t.Errorf("with one of two limits: %v", err)
	}
	if err := checkRestated(origin, spec, func(string) bool { return true }); err != nil {
		t.Errorf("with both: %v", err)
	}
	if err := origin.Check(spec, false); !errors.Is(err, usererr.ErrUsage) {
		t.Errorf("an untrusted endpoint: %v", err)
	}
	if err := origin.Check(spec, true); err != nil {
		t.Errorf("a trusted endpoint: %v", err)
	}
	deployed, _ := rerunOf(t, origin, "--store", "etcd", "--data-dir", t.TempDir())
	if err := errors.Join(checkRestated(origin, deployed, func(string) bool { return false }), origin.Check(deployed, false)); err != nil {
		t.Errorf("without anything of the archived plan's: %v", err)
	}
}

func TestAStoreThatARerunAddsMustBeWarm(t *testing.T) {
	origin := releasedOrigins(t, "1b3ea99c")["1b3ea99c/4"] // on etcd and PostgreSQL
	for store, want := range map[string]bool{"zookeeper": true, "etcd": false} {
		spec, _ := rerunOf(t, origin, "--store", store)
		plan, err := experiment.NewPlan(spec.Adapt())
		if err != nil {
			t.Fatal(err)
		}
		if got := plan.NeedsWarmStores(); got != want {
			t.Errorf("%s: got %t, want %t", store, got, want)
		}
	}
}

// comparedOrigin returns an experiment that has compared etcd and Consul with some flags.
func comparedOrigin(t *testing.T, repeats int, args ...string) *runner.Origin {
	t.Helper()
	args = append([]string{"--store", "etcd,consul", "--nodes", "3"}, args...)
	f, cmd := &runFlags{}, &cobra.Command{}
	f.register(cmd)
	testenv.Must(t, cmd.ParseFlags(args))
	spec, err := f.spec("put-then-get", cmd.Flags().Changed)
	testenv.Must(t, err)
	plan, err := experiment.NewPlan(spec.Adapt())
	testenv.Must(t, err)
	origin := &runner.Origin{Plan: plan, Repeats: repeats}
	origin.ID = 1
	origin.Command = "benchctl run put-then-get " + strings.Join(args, " ")
	return origin
}

func TestARerunKeepsABudgetFlagOnlyForAComparison(t *testing.T) {
	origin := comparedOrigin(t, 3, "--budget", "70s")
	for args, want := range map[string]struct {
		repeat int
		budget time.Duration
	}{
		"--store nats":            {6, 0}, // three runs would allow no verdict
		"--store etcd":            {3, 0},
		"--store nats --repeat 8": {8, 0},
		"--store nats,etcd":       {10, 70 * time.Second},
		"--repeat 8":              {8, 70 * time.Second},
	} {
		spec, command := rerunOf(t, origin, strings.Fields(args)...)
		_, err := experiment.NewPlan(spec.Adapt())
		testenv.Must(t, err)
		if spec.Repeat != want.repeat || spec.Budget != want.budget || strings.Contains(command, "--budget") != (want.budget > 0) {
			t.Errorf("%s: %d repeats within %v, by %s; want %v", args, spec.Repeat, spec.Budget, command, want)
		}
	}
}

func TestARerunOfOneStoreIsNotPaired(t *testing.T) {
	origin := comparedOrigin(t, 4, "--paired", "--repeat", "4")
	for stores, want := range map[string]bool{"nats": false, "nats,etcd": true} {
		spec, command := rerunOf(t, origin, "--store", stores)
		if spec.Paired != want || strings.Contains(command, "--paired") != want {
			t.Errorf("%s: paired is %t, by %s", stores, spec.Paired, command)
		}
	}
}

func TestOnlyAddedStoresInheritTheLabelsOfTheCommand(t *testing.T) {
	origin := comparedOrigin(t, 3, "--label", "team=x")
	for args, want := range map[string]string{
		"--store nats":                "x",
		"--store nats --label team=x": "x",
		"--store nats --label team=y": "y",
		"--store nats,etcd":           "",
		"":                            "",
	} {
		spec, command := rerunOf(t, origin, strings.Fields(args)...)
		if spec.Labels["team"] != want || strings.Count(command, "--label") != len(want) {
			t.Errorf("%s: the labels are %v, by %s; want %q", args, spec.Labels, command, want)
		}
	}
}

func TestARerunForeseesThatAnAddedStoreGetsNoVerdict(t *testing.T) {
	decided := comparedOrigin(t, 3)
	for name, c := range map[string]struct {
		origin  *runner.Origin
		args    string
		command string
	}{
		"the default":    {decided, "--store nats", ""},
		"two rounds":     {comparedOrigin(t, 2), "--store nats", "benchctl rerun 1 consul etcd nats"},
		"three repeats":  {decided, "--store nats --repeat 3 --seed 2", "benchctl rerun 1 consul etcd nats --seed 2"},
		"nine repeats":   {decided, "--store nats --repeat 9", ""},
		"together":       {decided, "--store nats,etcd,consul", ""},
		"no new store":   {decided, "--store etcd", ""},
		"a single run":   {comparedOrigin(t, 1, "--repeat", "1"), "--store nats", "benchctl rerun 1 consul etcd nats --repeat 6"},
		"enough repeats": {comparedOrigin(t, 4, "--repeat", "4"), "--store nats", ""},
	} {
		f, cmd := &runFlags{}, &cobra.Command{}
		f.register(cmd)
		testenv.Must(t, cmd.ParseFlags(strings.Fields(c.args)))
		spec, err := f.rerunSpec(c.origin, cmd.Flags())
		testenv.Must(t, err)
		got := strings.Join(warnOfNoVerdict(c.origin, spec, cmd.Flags(), "a.db"), "")
		if (got == "") != (c.command == "") || got != "" && !strings.HasSuffix(got, c.command+" --archive a.db") {
			t.Errorf("%s: got %q, want the command %q", name, got, c.command)
		}
	}
}
