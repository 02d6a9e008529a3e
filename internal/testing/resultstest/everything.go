package resultstest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Everything returns the selection that matches every run.
func Everything(t *testing.T) *selection.Expression {
	all, err := selection.Parse("")
	testenv.Must(t, err)
	return all
}
