package resultstest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func Everything(t *testing.T) *selection.Expression {
	all, err := selection.Parse("")
	testenv.Must(t, err)
	return all
}
