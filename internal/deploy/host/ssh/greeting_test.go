package ssh

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

func TestLoginShellOutput(t *testing.T) {
	for name, c := range map[string]struct {
		script string
		hangs  bool
		want   string
	}{
		"no line break":       {`printf '\033]0;lab\007'; for command; do :; done; exec sh -c "$command"`, false, "greeted"},
		"only standard error": {`echo Enter your token >&2; exec sleep 600`, true, `it printed nothing, and on standard error "Enter your token"`},
		"an old OpenSSH":      {`for command; do [ "$command" = StdinNull=no ] && { echo 'command-line: line 0: Bad configuration option: stdinnull' >&2; exit 255; }; done; exec sh -c "$command"`, false, "greeted"},
		"no greeting":         {`printf 'Choose a menu item: '; exec sleep 600`, true, `it printed "Choose a menu item: "`},
	} {
		t.Run(name, func(t *testing.T) {
			if c.hangs {
				SetSilenceTimeout(t, time.Second)
			}
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte("#!/bin/sh\n"+c.script+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
			t.Setenv("XDG_CACHE_HOME", dir)
			_, err := Connect(t.Context(), Target{Destination: "n1"}, func(system, machine string) (*host.Program, error) {
				if system == "" || machine == "" || strings.Contains(system, "lab") {
					t.Errorf("system %q, machine %q", system, machine)
				}
				return nil, errors.New("greeted")
			})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v; want %q", err, c.want)
			}
		})
	}
}

func TestHostSilentAfterGreeting(t *testing.T) {
	SetSilenceTimeout(t, 300*time.Millisecond)
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte("#!/bin/sh\necho "+marker+"platform Linux x86_64; exec sleep 600\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	_, err := Connect(t.Context(), Target{Destination: "n1"}, func(string, string) (*host.Program, error) {
		return &host.Program{Name: "agent", Path: "/bin/sh"}, nil
	})
	if err == nil || !strings.Contains(err.Error(), "host n1 did not answer within 300ms") {
		t.Error(err)
	}
}
