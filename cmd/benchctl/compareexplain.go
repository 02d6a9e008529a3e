package main

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/hint"
)

// explainDifferences implements compare --explain. `baseline` is the value of --baseline.
func (a *app) explainDifferences(ctx context.Context, all []*comparison.Differences, from *archive.Archive, baseline string) error {
	if baseline == "" {
		return comparison.Explain(ctx, all, from, nil)
	}
	other, err := a.openToRead(ctx, baseline)
	if err != nil {
		return fmt.Errorf("--baseline: %w", hint.Without(err))
	}
	defer other.Close()
	return comparison.Explain(ctx, all, from, other)
}
