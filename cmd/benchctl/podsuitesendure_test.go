//go:build endure

package main

import "testing"

func TestDefaultSuitesInPods(t *testing.T) { runSuitesInPods(t, "", "--require p99<50ms") }
