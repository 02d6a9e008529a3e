package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/warning"
)

// TestWarningsPage checks that docs/warnings.md has every code as the catalogue describes it.
func TestWarningsPage(t *testing.T) {
	const marker = "<!-- The rest is generated from internal/warning: see CONTRIBUTING.md. -->\n"
	head, got, found := strings.Cut(page(t, "warnings.md"), marker)
	if !found {
		t.Fatalf("docs/warnings.md lacks %q", marker)
	}
	var want strings.Builder
	for _, code := range warning.Codes() {
		kind := warning.Lookup(code)
		f := explanationOf(kind).fields()
		fmt.Fprintf(&want, "\n### %s\n\n", code)
		if kind.Template != "" {
			fmt.Fprintf(&want, "`` %s ``\n\n", kind.Template)
		}
		fmt.Fprintf(&want, "%s\n\n- Severity: %s. Scope: %s.\n- Effect: %s\n- Remedy: %s\n", f[2][1], f[0][1], f[1][1], f[3][1], f[4][1])
	}
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile("../../docs/warnings.md", []byte(head+marker+want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want.String(), got); diff != "" {
		t.Errorf("docs/warnings.md is out of date; run this test with UPDATE=1:\n%s", diff)
	}
}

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
