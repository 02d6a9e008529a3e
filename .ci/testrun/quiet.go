package main

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// runQuiet runs the tests that have asked for a quiet machine, one at a time, and replaces their
// skips with their results. Nothing else may be running.
func (r *runner) runQuiet(ctx context.Context, earlier []result) ([]result, error) {
	var jobs []job
	var results []result
	for _, res := range earlier {
		if res.Action == "skip" && res.Needs == testenv.QuietMachine {
			jobs = addTest(jobs, job{pkg: res.Package, cluster: res.InCluster, quiet: true}, res.Test)
		} else {
			results = append(results, res)
		}
	}
	if len(jobs) == 0 {
		return results, nil
	}
	err := r.build(ctx, jobs, false)
	if err != nil {
		return nil, err
	}
	fmt.Fprintln(r.out, "\nTests that need a quiet machine:")
	began := time.Now()
	for _, j := range jobs {
		ran, err := r.run(ctx, j)
		if err != nil {
			return nil, err
		}
		results = append(results, ran...)
	}
	fmt.Fprintf(r.out, "The quiet stage took %s.\n", time.Since(began).Round(time.Second))
	return results, nil
}
