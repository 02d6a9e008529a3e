package comparisontest

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
)

// LenientSource is a fake archive that reports some of its runs as corrupt.
type LenientSource struct {
	*Source
	Corrupt []int64
}

func (LenientSource) Costs(context.Context, ...int64) ([]record.Cost, error) { return nil, nil }
func (l LenientSource) LeftOut() []int64                                     { return l.Corrupt }
