package runner

import (
	"context"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// noteLeftovers warns, once for each job, if other runs have keys on its existing clusters.
func (j *Job) noteLeftovers(ctx context.Context) {
	if j.leftoversNoted {
		return
	}
	j.leftoversNoted = true
	seen := map[string]bool{}
	for _, run := range j.Runs {
		run = j.Plan.Runs[run.Position] // with its options resolved
		cluster := run.Store + " at " + strings.Join(experiment.Masked([]experiment.PlannedRun{run})[0].Endpoints, ", ")
		if len(run.Endpoints) == 0 || seen[cluster] {
			continue
		}
		seen[cluster] = true
		setup := j.declared[run.Deployment()].setup
		switch found, err := j.leftovers(ctx, run, setup); {
		case err != nil:
			j.runner.warn(fmt.Sprintf("cannot look for the keys of earlier runs on %s: %v", cluster, err))
		case len(found) > 0:
			j.runner.warn(fmt.Sprintf("%s holds the keys of %s below %s, dead or still in progress: "+
				"`benchctl clean` lists them, and can remove those of dead runs",
				cluster, format.Count(len(found), "other run"), setup.Root()))
		}
	}
}

func (j *Job) leftovers(ctx context.Context, run experiment.PlannedRun, setup driver.Setup) ([]client.Leftover, error) {
	plugin, err := j.startOnLoadHost(ctx, run)
	if err != nil {
		return nil, err
	}
	defer plugin.Close()
	reader, hangUp, err := client.ConnectLeftoverReader(ctx, plugin.Client, setup)
	if err != nil {
		return nil, err
	}
	defer hangUp()
	return client.ListLeftovers(ctx, reader, setup)
}
