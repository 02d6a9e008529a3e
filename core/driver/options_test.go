package driver

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPathsAreMadeAbsolute(t *testing.T) {
	here, onPath := t.TempDir(), t.TempDir()
	for _, dir := range []string{here, onPath} {
		if err := os.WriteFile(filepath.Join(dir, "server"), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(here)
	t.Setenv("PATH", onPath)
	options := []Option{{Name: "file", Type: Path}, {Name: "program", Type: Program}}
	for _, test := range []struct{ option, given, want string }{
		{"file", "", ""},
		{"file", "ca.pem", filepath.Join(here, "ca.pem")},
		{"file", "../größe/ca.pem", filepath.Join(filepath.Dir(here), "größe", "ca.pem")},
		{"file", "/etc//ca.pem", "/etc/ca.pem"},
		{"program", "", ""},
		{"program", "server", filepath.Join(onPath, "server")},
		{"program", "./server", filepath.Join(here, "server")},
		{"program", "/x/server", "/x/server"},
	} {
		filled, err := FillOptions("x", options, map[string]string{test.option: test.given})
		if err != nil || filled[test.option] != test.want {
			t.Errorf("%s=%s: %q, %v, want %q", test.option, test.given, filled[test.option], err, test.want)
		}
	}
	for given, want := range map[string]string{"none": "program none not found on PATH: give its path, such as ./none", "a\xff": "is not valid UTF-8"} {
		if _, err := FillOptions("x", options, map[string]string{"program": given}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestIntWithoutDefaultMayBeEmpty(t *testing.T) {
	options := []Option{{Name: "unset", Type: Int}, {Name: "zero", Type: Int, Default: "0"}}
	for _, test := range []struct {
		option, given string
		valid         bool
	}{{"unset", "", true}, {"unset", "3", true}, {"unset", "x", false}, {"zero", "", false}} {
		_, err := FillOptions("x", options, map[string]string{test.option: test.given})
		if (err == nil) != test.valid {
			t.Errorf("%s=%q: %v", test.option, test.given, err)
		}
	}
}

func TestSecretsMustNameSettings(t *testing.T) {
	for name, valid := range map[string]bool{
		"unlock": true, "un*": true, "config.a": true, "config.*.b": true, "env.SEED": true,
		"unlcok": false, "config": false, "": false,
	} {
		info := Info{Name: "s", Session: struct{ Session }{}, Secrets: []string{name}}
		info.Options = []Option{{Name: "unlock", Type: String}, {Name: "config.*", Type: String}}
		err := info.Check()
		if (err == nil) != valid {
			t.Errorf("%q: %v", name, err)
		}
	}
}
