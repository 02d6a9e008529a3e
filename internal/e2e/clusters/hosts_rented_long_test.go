//go:build endure

package clusters_test

import "testing"

// TestRentedMachinesAtLength runs the cases that take minutes, or need an idle machine.
func TestRentedMachinesAtLength(t *testing.T) { runRentedCases(t, "testdata/rented/endure") }
