//go:build !short

package runner_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"path/filepath"

	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/runner"
)

// The experiment file compares two setups, and has the threshold p50>+10%.
func Example() {
	spec, _, err := runner.Load("testdata/gate.yaml")
	if err != nil {
		log.Fatal(err)
	}
	result, err := runner.Runner{Archive: filepath.Join(dir, "gate.db")}.Run(context.Background(), spec)
	if result == nil {
		log.Fatal(err) // the experiment did not start
	}
	fmt.Println(result.Verdict)
	fmt.Println(errors.Is(err, results.ErrRegression))
	// Output:
	// Regression: gate
	// true
}
