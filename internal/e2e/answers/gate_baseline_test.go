package answers_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var newBuild = clitest.Columns{"store_version": "1.1", "label.build": "b"}

func TestAGateThatComparesNothingNewFails(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, prepare := range map[string]func(b *clitest.GatedBuilds){
		"nothing was measured": func(b *clitest.GatedBuilds) {
			b.Measure(b.Archive, healthyRate, 6, nil)
			b.BackUp()
		},
		"the copy has the slow build": func(b *clitest.GatedBuilds) {
			b.Measure(b.Archive, healthyRate, 6, nil)
			b.Measure(b.Archive, slowRate, 6, newBuild)
			b.BackUp()
		},
		"only another workload was measured": func(b *clitest.GatedBuilds) {
			b.Measure(b.Archive, healthyRate, 6, nil)
			b.BackUp()
			b.Measure(b.Archive, slowRate, 6, newBuild.With(clitest.Columns{"workload": "other"}))
		},
		"the baseline was measured later": func(b *clitest.GatedBuilds) {
			b.Measure(b.Archive, slowRate, 6, newBuild)
			b.Measure(b.Archive, healthyRate, 6, nil)
			clitest.ExpectExit(b.T, cmdenv.ExitDone, b.Archive, "archive", "backup", b.Baseline, "label.build:a")
		},
		"the baseline was merged": func(b *clitest.GatedBuilds) {
			b.Measure(b.Archive, slowRate, 6, newBuild)
			b.Measure(b.Baseline, healthyRate, 6, nil)
			clitest.ExpectExit(b.T, cmdenv.ExitDone, b.Archive, "archive", "merge", b.Baseline)
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := clitest.NewGatedBuilds(t)
			prepare(b)
			clitest.ExpectMentions(t, b.ExpectGate("--baseline", cmdenv.ExitFailed), "nothing new was compared")
			clitest.ExpectExit(t, cmdenv.ExitDone, b.Archive, "compare", "--baseline", b.Baseline)
		})
	}
}

func TestLastSelectsOnlyTheCandidateOfAGate(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, first := range map[string]clitest.Columns{"workloads": {"workload": "other"}, "threads": {"threads": "64"}, "labels": {"label.role": "tls"}} {
		for baseline, isCopy := range map[string]bool{"copy": true, "separate": false} {
			t.Run(name+","+baseline, func(t *testing.T) {
				b := clitest.NewGatedBuilds(t)
				gate := func(selection string, want int) {
					t.Helper()
					b.ExpectGate(strings.TrimSpace("--baseline "+b.Baseline+" "+selection), want)
				}
				release := b.Baseline
				if isCopy {
					release = b.Archive
				}
				b.Measure(release, healthyRate, 6, first)
				b.Measure(release, healthyRate, 6, nil)
				if isCopy {
					b.BackUp()
				}

				b.Measure(b.Archive, slowRate, 6, newBuild.With(first))
				b.Measure(b.Archive, healthyRate, 6, newBuild)
				gate("", cmdenv.ExitThreshold)
				gate("previous last", cmdenv.ExitThreshold)
				gate("last", cmdenv.ExitFailed)
				gate("experiment:last", cmdenv.ExitFailed)

				b.Measure(b.Archive, healthyRate, 6, newBuild.With(first), newBuild)
				gate("last", cmdenv.ExitDone)
				gate("experiment:last op:put", cmdenv.ExitDone)
				gate("1", cmdenv.ExitUsage)
			})
		}
	}
}
