package main

import (
	"io"
	"strings"
	"testing"
)

func TestRemediesNameFlagsOfRun(t *testing.T) {
	root, _ := newRoot(environment{stdout: io.Discard, stderr: io.Discard, getenv: func(string) string { return "" }})
	run, _, err := root.Find([]string{"run"})
	if err != nil {
		t.Fatal(err)
	}
	for kind, flags := range remedyFlags {
		for _, flag := range flags {
			if name := strings.Fields(flag)[0]; run.Flags().Lookup(strings.TrimPrefix(name, "--")) == nil {
				t.Errorf("%s: run has no flag %s", kind.Code, name)
			}
		}
	}
}
