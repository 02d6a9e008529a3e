package docs_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/warning"
)

// TestWarningsPage checks that warnings.md has every code as the catalogue describes it.
func TestWarningsPage(t *testing.T) {
	const marker = "<!-- The rest is generated from internal/model/warning: see CONTRIBUTING.md. -->\n"
	head, got, found := strings.Cut(read(t, "reference/warnings.md"), marker)
	if !found {
		t.Fatalf("warnings.md lacks %q", marker)
	}
	var want strings.Builder
	want.WriteString("\n")
	for _, code := range warning.Codes() {
		// The template names the values that scripts can read, which `explain` does not print.
		kind := warning.Lookup(code)
		text := "``" + kind.Template + "``"
		switch {
		case kind.Template == "":
			text = kind.Meaning
		case strings.Contains(kind.Template, "`"):
			text = "`` " + kind.Template + " ``"
		}
		fmt.Fprintf(&want, "- <a id=%q></a>**%s**: %s\n", code, code, text)
	}
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile("reference/warnings.md", []byte(head+marker+want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want.String(), got); diff != "" {
		t.Errorf("warnings.md is out of date; run `UPDATE=1 go test -run TestWarningsPage ./docs`:\n%s", diff)
	}
}
