package ssh_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
)

func TestUploadOfTheAgent(t *testing.T) {
	agents := itself(t)
	program, _ := agents("", "")
	size := fileSize(t, program.Path)
	tools := t.TempDir() // without gzip
	for _, name := range []string{"uname", "sha256sum", "head", "cat", "wc", "mkdir", "chmod", "mv", "rm"} {
		path, _ := exec.LookPath(name)
		err := os.Symlink(path, filepath.Join(tools, name))
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		path     string
		corrupt  bool
		min, max int64 // bytes of the second attempt
	}{
		"compressed":   {os.Getenv("PATH"), false, 1, size / 2},
		"without gzip": {tools, false, size - 1<<20, size - 1<<19},
		"corrupt part": {tools, true, size, 2 * size},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
			t.Setenv("XDG_CACHE_HOME", dir)
			// connect runs the host's script on this machine, behind a command that stands for the link.
			connect := func(link string) error {
				script := fmt.Sprintf("#!/bin/sh\nfor command; do [ \"$command\" = -G ] && exit; done; %s | PATH='%s' /bin/sh -c \"$command\"\n", link, c.path)
				err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(script), 0o700)
				if err != nil {
					t.Fatal(err)
				}
				h, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, agents)
				if err != nil {
					return err
				}
				return h.Close()
			}
			err := connect("dd bs=512 count=1950 2>/dev/null")
			parts, _ := filepath.Glob(filepath.Join(dir, "benchctl/*/*"))
			if err == nil || len(parts) != 1 || fileSize(t, parts[0]) < 1<<19 {
				t.Fatalf("an interrupted upload left %q: %v", parts, err)
			}
			if c.corrupt {
				err = os.WriteFile(parts[0], make([]byte, 1<<19), 0o600)
				if err != nil {
					t.Fatal(err)
				}
			}
			traffic := filepath.Join(dir, "traffic")
			err = connect("tee " + traffic)
			if sent := fileSize(t, traffic); err != nil || sent < c.min || sent > c.max {
				t.Errorf("an agent of %d bytes took %d: %v", size, sent, err)
			}
			kept, _ := filepath.Glob(filepath.Join(dir, "benchctl/*/*"))
			if len(kept) != 1 || filepath.Base(kept[0]) != "benchctl-agent" {
				t.Errorf("kept are %q", kept)
			}
		})
	}
}

// A host that shares the home directory removes all partial uploads as soon as its own is complete.
func TestAnUploadSurvivesTheRemovalOfItsPart(t *testing.T) {
	wc, err := exec.LookPath("wc")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("XDG_CACHE_HOME", dir)
	for name, script := range map[string]string{
		"ssh": `for command; do [ "$command" = -G ] && exit; done; exec /bin/sh -c "$command"`,
		"wc":  `rm -f "$XDG_CACHE_HOME"/benchctl/*/benchctl-agent.*; exec ` + wc + ` "$@"`,
	} {
		err = os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700)
		if err != nil {
			t.Fatal(err)
		}
	}
	h, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, itself(t))
	if err != nil {
		t.Fatal(err)
	}
	err = h.Close()
	if err != nil {
		t.Error(err)
	}
}

func fileSize(t *testing.T, path string) int64 {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Size()
}
