package experiment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

func TestOnlyTheFirstBriefWarmUpKeepsTheStoresMinimum(t *testing.T) {
	definition, err := workloads.Find("put-then-get@2")
	if err != nil {
		t.Fatal(err)
	}
	planned, _, err := definition.Bind(nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []load.Auto
	run := experiment.PlannedRun{
		Load:        planned,
		BriefWarmUp: true,
	}
	for _, phase := range run.FitWarmUps(describedAs("jvm", driver.WarmUp{Time: time.Minute, Ops: 100}), true).Phases {
		if phase.Auto != nil {
			got = append(got, *phase.Auto)
		}
	}
	want := []load.Auto{{Min: time.Minute, Ops: 100, Brief: true}, {Min: load.MinWarmUp, Brief: true}}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
