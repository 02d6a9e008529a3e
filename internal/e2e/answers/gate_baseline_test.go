package answers_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var newBuild = buildColumns{"store_version": "1.1", "label.build": "b"}

func TestAGateThatComparesNothingNewFails(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, prepare := range map[string]func(b *gatedBuilds){
		"nothing was measured": func(b *gatedBuilds) {
			b.measure(b.Archive, healthyRate, 6, nil)
			b.backUp()
		},
		"the copy has the slow build": func(b *gatedBuilds) {
			b.measure(b.Archive, healthyRate, 6, nil)
			b.measure(b.Archive, slowRate, 6, newBuild)
			b.backUp()
		},
		"only another workload was measured": func(b *gatedBuilds) {
			b.measure(b.Archive, healthyRate, 6, nil)
			b.backUp()
			b.measure(b.Archive, slowRate, 6, newBuild.with(buildColumns{"workload": "other"}))
		},
		"the baseline was measured later": func(b *gatedBuilds) {
			b.measure(b.Archive, slowRate, 6, newBuild)
			b.measure(b.Archive, healthyRate, 6, nil)
			clitest.ExpectExit(b.T, cmdenv.ExitDone, b.Archive, "archive", "backup", b.Baseline, "label.build:a")
		},
		"the baseline was merged": func(b *gatedBuilds) {
			b.measure(b.Archive, slowRate, 6, newBuild)
			b.measure(b.Baseline, healthyRate, 6, nil)
			clitest.ExpectExit(b.T, cmdenv.ExitDone, b.Archive, "archive", "merge", b.Baseline)
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newGatedBuilds(t)
			prepare(b)
			clitest.ExpectMentions(t, b.expectGate("--baseline", cmdenv.ExitFailed), "nothing new was compared")
			clitest.ExpectExit(t, cmdenv.ExitDone, b.Archive, "compare", "--baseline", b.Baseline)
		})
	}
}

func TestLastSelectsOnlyTheCandidateOfAGate(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for name, first := range map[string]buildColumns{"workloads": {"workload": "other"}, "threads": {"threads": "64"}, "labels": {"label.role": "tls"}} {
		for baseline, isCopy := range map[string]bool{"copy": true, "separate": false} {
			t.Run(name+","+baseline, func(t *testing.T) {
				b := newGatedBuilds(t)
				gate := func(selection string, want int) {
					t.Helper()
					b.expectGate(strings.TrimSpace("--baseline "+b.Baseline+" "+selection), want)
				}
				release := b.Baseline
				if isCopy {
					release = b.Archive
				}
				b.measure(release, healthyRate, 6, first)
				b.measure(release, healthyRate, 6, nil)
				if isCopy {
					b.backUp()
				}

				b.measure(b.Archive, slowRate, 6, newBuild.with(first))
				b.measure(b.Archive, healthyRate, 6, newBuild)
				gate("", cmdenv.ExitThreshold)
				gate("previous last", cmdenv.ExitThreshold)
				gate("last", cmdenv.ExitFailed)
				gate("experiment:last", cmdenv.ExitFailed)

				b.measure(b.Archive, healthyRate, 6, newBuild.with(first), newBuild)
				gate("last", cmdenv.ExitDone)
				gate("experiment:last op:put", cmdenv.ExitDone)
				gate("1", cmdenv.ExitUsage)
			})
		}
	}
}
