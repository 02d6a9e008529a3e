package comparisontest

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Lenient is a fake archive that reports some of its runs as corrupt.
type Lenient struct {
	*Source
	Corrupt []int64
}

func (Lenient) Costs(context.Context, ...int64) ([]record.Cost, error) { return nil, nil }
func (l Lenient) LeftOut() []int64                                     { return l.Corrupt }
