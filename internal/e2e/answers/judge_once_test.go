package answers_test

import (
	"context"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestARequestJudgesASizingOnce(t *testing.T) {
	from, err := archive.OpenReadOnly(t.Context(), clitest.UnpackArchive(t, "archives/sizing-1.db.gz"))
	testenv.Must(t, err)
	defer from.Close()
	judge := func(ctx context.Context, stores string) *results.Result {
		e, err := selection.Parse("store:(" + stores + ")")
		testenv.Must(t, err)
		r, err := results.OfExperiment(storename.WithSides(ctx, answering.TypedOrder(e)), from, 1)
		testenv.Must(t, err)
		return r
	}
	request := results.JudgeOnce(t.Context())
	first := judge(request, "etcd OR zookeeper")
	first.Verdict.Headline = ""
	first.Verdict.Sizing.Candidates[0].Store = ""

	second := judge(request, "etcd OR zookeeper")
	if second.SelectedRuns[0] != first.SelectedRuns[0] {
		t.Error("the request read the sizing twice")
	}
	if second.Verdict.Headline == "" || second.Verdict.Sizing.Candidates[0].Store != "etcd" {
		t.Error("a change to one result reached the next")
	}
	if judge(request, "zookeeper OR etcd").Verdict.Sizing.Candidates[0].Store != "zookeeper" {
		t.Error("the candidates have the order of an earlier selection")
	}
	if judge(results.JudgeOnce(t.Context()), "etcd OR zookeeper").SelectedRuns[0] == first.SelectedRuns[0] {
		t.Error("another request did not read the sizing itself")
	}
}
