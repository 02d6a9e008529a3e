package results_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

func ExampleOf() {
	ctx := context.Background()
	past, err := archive.OpenReadOnly(ctx, "benchctl.db")
	if err != nil {
		log.Panic(err)
	}
	defer past.Close()
	selected, err := selection.Parse("experiment:11")
	if err != nil {
		log.Panic(err)
	}
	result, err := results.Of(ctx, past, results.Query{Selection: selected, Require: []string{"throughput>=20000"}})
	if err != nil {
		log.Panic(err)
	}
	for _, workload := range result.Workloads {
		fmt.Println(workload.Name, workload.Series[0].Store)
	}
	fmt.Println(result.Verdict.Status == results.StatusTargetMissed, errors.Is(result.Err(), results.ErrTargetMissed))
	// Output:
	// nightly journal
	// true true
}
