package runcmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/workloads"
)

func eachDimension(t *testing.T, test func(*testing.T, *dimension.Dimension)) {
	for _, d := range dimension.All {
		t.Run(d.Key, func(t *testing.T) { test(t, d) })
	}
}

// planWithFlags returns the plan of `benchctl run read-write --nodes 3` with more flags.
func planWithFlags(args ...string) (*experiment.Plan, error) {
	f := &runFlags{}
	cmd := &cobra.Command{}
	f.register(cmd)
	if err := cmd.ParseFlags(append(args, "--nodes=3")); err != nil {
		return nil, err
	}
	spec, err := f.spec("read-write", cmd.Flags().Changed)
	if err != nil {
		return nil, err
	}
	return experiment.NewPlan(spec)
}

// planWithSetups returns the plan of an experiment file that has a setup for each value.
func planWithSetups(d *dimension.Dimension, values ...string) (*experiment.Plan, error) {
	source := "name: x\nstores: etcd\nworkloads: read-write\nsetups:\n"
	for _, value := range values {
		if d.Arity == dimension.Joined {
			value = "[" + value + "]"
		}
		source += fmt.Sprintf("  - nodes: 3\n    %s: %s\n", d.Field(), value)
	}
	spec, err := experiment.ParseFile("x.yaml", []byte(source), workloads.Find)
	if err != nil {
		return nil, err
	}
	return experiment.NewPlan(spec)
}

// archivedSetups returns the setups with which a plan's runs are archived after it is resumed.
func archivedSetups(t *testing.T, plan *experiment.Plan, err error) (setups []*driver.Setup) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	resumed, err := experiment.ParsePlan(document, workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range resumed.Runs {
		setup, err := resumed.SetupOf(protocol.Description{}, run)
		if err != nil {
			t.Fatal(err)
		}
		setups = append(setups, &setup)
	}
	return setups
}

func setupWithFlags(t *testing.T, args ...string) *driver.Setup {
	t.Helper()
	plan, err := planWithFlags(args...)
	return archivedSetups(t, plan, err)[0]
}

// termSelects reports whether key:spelling matches a run with the values.
func termSelects(t *testing.T, key, spelling string, values map[string]string) bool {
	t.Helper()
	if strings.Contains(spelling, " ") {
		spelling = `"` + spelling + `"`
	}
	e, err := selection.Parse(key + ":" + spelling)
	if err != nil {
		t.Fatal(err)
	}
	var row []string
	for _, key := range e.Keys() {
		row = append(row, values[key])
	}
	matches := e.Match(row)
	seen := e.Seen()
	seen.Add(row)
	if matches && len(seen.Missing()) > 0 {
		t.Errorf("%s matches, but is reported as a typo", e)
	}
	excluded, _ := selection.MatchAny([]*selection.Expression{e}, 1, func(_ int, key string) string { return values[key] })
	if excluded[0] != matches {
		t.Errorf("%s selects and excludes different runs", e)
	}
	return matches
}

func TestEverySpellingOfADimensionSelects(t *testing.T) {
	eachDimension(t, func(t *testing.T, d *dimension.Dimension) {
		for i, spellings := range d.Examples {
			other := map[string]string{d.Key: d.Examples[(i+1)%len(d.Examples)][0]}
			for _, spelling := range spellings {
				plan, err := planWithSetups(d, spelling)
				fromFile := archivedSetups(t, plan, err)[0]
				fromFlag := setupWithFlags(t, "--"+d.Key, spelling)
				if d.Of(fromFlag) != spellings[0] || d.Of(fromFile) != spellings[0] {
					t.Errorf("%s is %q in a flag and %q in a file, want %q", spelling, d.Of(fromFlag), d.Of(fromFile), spellings[0])
				}
				if !termSelects(t, d.Key, spelling, dimension.Values(fromFlag)) || termSelects(t, d.Key, spelling, other) {
					t.Errorf("%s does not select exactly its own run", spelling)
				}
			}
		}
	})
}

func TestNamingTheDefaultOfADimensionChangesNothing(t *testing.T) {
	want, _ := json.Marshal(setupWithFlags(t))
	for _, d := range dimension.All {
		if d.Default == "" {
			continue
		}
		if got, _ := json.Marshal(setupWithFlags(t, "--"+d.Key, d.Default)); string(got) != string(want) {
			t.Errorf("--%s %s gives the setup %s, want %s", d.Key, d.Default, got, want)
		}
	}
}

func TestEverySpellingOfOtherSettingsSelects(t *testing.T) {
	names := []string{"local", "cloud", "slow-cloud", "three-zones"}
	for _, ran := range names {
		values := dimension.Values(setupWithFlags(t, "--hardware", ran))
		for _, asked := range names {
			if got := termSelects(t, "hardware", asked, values); got != (ran == asked) {
				t.Errorf("hardware:%s selects a run on %s: %t", asked, ran, got)
			}
		}
	}
	for name, spelling := range map[string]string{"size": "1MB", "keys": "1_000", "reads": "90%", "duration": "90s", "warmup": "auto:10s-300s"} {
		plan, err := planWithFlags("--param", name+"="+spelling)
		if err != nil {
			t.Fatal(err)
		}
		key := selection.ParamPrefix + name
		if !termSelects(t, key, spelling, map[string]string{key: plan.Runs[0].Params[name]}) || termSelects(t, key, spelling, map[string]string{key: "7"}) {
			t.Errorf("%s:%s does not select exactly its own run", key, spelling)
		}
	}
	for _, c := range []struct{ key, spelling, archived string }{
		{"nodes", "03", "3"},
		{"endpoints", "b:1,a:1", "a:1,b:1"},
		{"profile", "heap,cpu", "cpu+heap"},
		{"fsync", "0..1ms", "500µs"},
		{"fsync", "3m", "3m0s"}, // earlier releases accepted it
		{"param.size", "1KiB..1MiB", "4096"},
	} {
		if !termSelects(t, c.key, c.spelling, map[string]string{c.key: c.archived}) {
			t.Errorf("%s:%s does not select %s", c.key, c.spelling, c.archived)
		}
	}
}

func TestDimensionsTellPlannedRunsApart(t *testing.T) {
	eachDimension(t, func(t *testing.T, d *dimension.Dimension) {
		plan, err := planWithSetups(d, d.Examples[0][0], d.Examples[1][0])
		setups := archivedSetups(t, plan, err)
		if len(plan.Runs) != 2 || plan.Runs[0].String() == plan.Runs[1].String() {
			t.Fatalf("the runs are %v", plan.Runs)
		}
		if _, rows := combinationsOf(plan.Runs, make([]experiment.RunEstimate, 2)); len(rows) != 2 {
			t.Errorf("the plan's table is %v", rows)
		}
		first, second := record.Line{Dimensions: dimension.Values(setups[0])}, record.Line{Dimensions: dimension.Values(setups[1])}
		different, equal := rundetails.RunsTable([]record.Line{first, second}), rundetails.RunsTable([]record.Line{first, first})
		if slices.Equal(different.Rows[0], different.Rows[1]) || len(different.Columns) != len(equal.Columns)+1 {
			t.Errorf("the run list is %v", different)
		}
	})
}

func TestSuiteRunsOnNamedHardware(t *testing.T) {
	f := &runFlags{}
	cmd := &cobra.Command{}
	f.register(cmd)
	if err := cmd.ParseFlags([]string{"--hardware=cloud"}); err != nil {
		t.Fatal(err)
	}
	spec, err := f.suiteSpec("choose-a-store", false, nil, cmd.Flags().Changed)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(spec.Setups[0].Hardware, []string{"cloud"}) || !slices.Equal(spec.Suite.Overridden, []string{"hardware"}) {
		t.Errorf("the hardware is %v, and the report mentions %v", spec.Setups[0].Hardware, spec.Suite.Overridden)
	}
}

func TestEmptyAndImplausibleDimensionsAreRejected(t *testing.T) {
	eachDimension(t, func(t *testing.T, d *dimension.Dimension) {
		for _, value := range []string{"", `""`, `" "`, "[]", "~"} {
			if _, err := planWithSetups(d, value); err == nil {
				t.Errorf("a file accepts %q", value)
			}
		}
		if !d.Preset {
			return
		}
		for value, valid := range map[string]bool{"3m": false, "1h": false, "3": false, "3ns": false, "-1ms": false, "300ms": true} {
			_, inFile := planWithSetups(d, value)
			_, inFlag := planWithFlags("--" + d.Key + "=" + value)
			if (inFile == nil) != valid || (inFlag == nil) != valid {
				t.Errorf("%s: got %v in a file and %v in a flag", value, inFile, inFlag)
			}
		}
	})
}
