package docs_test

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// `go install ./...` installs every main package. A development tool must stay out of
// that set, for example with a `//go:build ignore` line.
func TestOnlyProductBinariesAreInstalled(t *testing.T) {
	command := exec.Command("go", "list", "-find", "-f", `{{if eq .Name "main"}}{{.ImportPath}}{{end}}`, "./...")
	command.Dir = ".."
	out, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	plugin := regexp.MustCompile(`^plugins/[a-z]+/cmd/benchctl-plugin-[a-z]+$`)
	commands := slices.DeleteFunc(strings.Fields(strings.ReplaceAll(string(out), module, "")), plugin.MatchString)
	if want := []string{"cmd/benchctl", "cmd/benchctl-agent", "cmd/benchctl-engine"}; !slices.Equal(commands, want) {
		t.Errorf("go install ./... installs the plugins and %v, want %v", commands, want)
	}
}
