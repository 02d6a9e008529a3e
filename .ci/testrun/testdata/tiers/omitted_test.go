//go:build !short

package tiers

import "testing"

func TestOmitted(t *testing.T) {
	t.Run("a", record)
	t.Run("b", record)
}
