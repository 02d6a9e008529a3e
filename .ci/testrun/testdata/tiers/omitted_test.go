//go:build !short

package tiers

import "testing"

func TestOmitted(t *testing.T) { record(t) }
