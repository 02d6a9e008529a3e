package launch_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/launch"
)

// TestExecutedBinaryMatchesHash keeps swapping a plugin during launches, both by rename
// and by overwriting. Each version prints its name.
func TestExecutedBinaryMatchesHash(t *testing.T) {
	good, evil := []byte("#!/bin/sh\necho good\n"), []byte("#!/bin/sh\necho evil\n")
	sums := map[string]string{}
	for _, text := range [][]byte{good, evil} {
		sum := sha256.Sum256(text)
		sums[hex.EncodeToString(sum[:])] = string(bytes.Fields(text)[2])
	}
	for name, swap := range map[string]func(path string, text []byte) error{
		"another file": func(path string, text []byte) error {
			return errors.Join(os.WriteFile(path+".new", text, 0o755), os.Rename(path+".new", path))
		},
		"the same file": func(path string, text []byte) error { return os.WriteFile(path, text, 0o755) },
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "benchctl-plugin-x")
			if err := os.WriteFile(path, good, 0o755); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			var swapping sync.WaitGroup
			swapping.Go(func() {
				for i := 0; ctx.Err() == nil; i++ {
					time.Sleep(time.Millisecond)              // otherwise the file is always half written
					_ = swap(path, [][]byte{evil, good}[i%2]) // fails while the file is being executed
				}
			})
			known := 0
			for range 20 {
				hashed := ""
				_, err := launch.Launch(t.Context(), "x", path, launch.Options{Admit: func(sha256 string) error { hashed = sums[sha256]; return nil }})
				if hashed == "" {
					continue // a half-written file was hashed
				}
				_, said, ran := strings.Cut(fmt.Sprint(err), `it printed: "`)
				if ran && !strings.HasPrefix(said, hashed) {
					t.Errorf("%s was hashed: %v", hashed, err)
				}
				if ran || strings.HasSuffix(fmt.Sprint(err), " is being written: try again when the file is complete") {
					known++
				}
			}
			cancel()
			swapping.Wait()
			if known == 0 {
				t.Error("none ran, and none was refused for what it is")
			}
		})
	}
}

// TestChangedPluginIsRehashed changes a plugin but keeps its size and modification time.
func TestChangedPluginIsRehashed(t *testing.T) {
	t.Parallel()
	path := script(t, "exit 3")
	had, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	hashed := func() (sum string) {
		_, _ = launch.Launch(t.Context(), "x", path, launch.Options{Admit: func(sha256 string) error { sum = sha256; return errors.New("it is only hashed") }})
		return sum
	}
	time.Sleep(1100 * time.Millisecond) // only hashes of files older than a second are cached
	first, second := hashed(), hashed()
	if first == "" || second != first {
		t.Errorf("unchanged it has the hashes %q and %q", first, second)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(path, bytes.Replace(content, []byte("exit 3"), []byte("exit 4"), 1), 0o755), os.Chtimes(path, had.ModTime(), had.ModTime())); err != nil {
		t.Fatal(err)
	}
	if changed := hashed(); changed == "" || changed == first {
		t.Errorf("changed it has the hash %q", changed)
	}
}

// TestNodesRunSameBinaryAsPlugin replaces the file of a running plugin. Its nodes must
// still run the hashed binary, under the original name.
func TestNodesRunSameBinaryAsPlugin(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "benchctl-plugin-scripted")
	if err := os.WriteFile(path, content, 0o755); err != nil {
		t.Fatal(err)
	}
	p, err := launch.Launch(t.Context(), "scripted", path, launch.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", p.PID())); string(comm) != "benchctl-plugin\n" {
		t.Errorf("the process is called %q, %v", comm, err)
	}
	if err := errors.Join(os.Remove(path), os.WriteFile(path, []byte("#!/bin/sh\necho another\n"), 0o755)); err != nil {
		t.Fatal(err)
	}
	nodes, err := p.Provision(t.Context(), setup("own-binary"), []driver.Place{{Dir: t.TempDir(), Ports: []int{1, 2}}})
	if err != nil {
		t.Fatal(err)
	}
	command, own := nodes[0].Command, p.Own()
	if own == nil || own.Name != path || command[0] != path {
		t.Fatalf("the node is %v, the plugin's binary %+v", command, own)
	}
	link := filepath.Join(t.TempDir(), filepath.Base(path))
	if err := host.This.PlaceProgram(t.Context(), own, link); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command(link, command[1:]...).CombinedOutput()
	if err != nil || !strings.Contains(string(out), `"name": "scripted"`) {
		t.Errorf("%v: %s", err, out)
	}
}

// TestChildInExecExitsWithPlugin uses a child that executes itself without end. The
// environment of a process reads as empty during execve.
func TestChildInExecExitsWithPlugin(t *testing.T) {
	for range 10 {
		pidFile := filepath.Join(t.TempDir(), "pid")
		path := script(t, `export again='exec /bin/sh -c "$again"'; setsid /bin/sh -c "echo \$\$ >`+pidFile+`; $again" >/dev/null 2>&1 &
			until [ -s `+pidFile+` ]; do sleep 0.01; done; exit 3`)
		if _, err := launch.Launch(t.Context(), "x", path, launch.Options{}); err == nil || !strings.Contains(err.Error(), "(exit status 3)") {
			t.Errorf("error %v", err)
		}
		pid := readPID(t, pidFile)
		child, err := os.FindProcess(pid)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = child.Kill() }) // it has ended unless the test failed
		eventually(t, "the child has ended", func() bool { return ended(pid) })
	}
}

// TestPluginChildrenExitWithPlugin uses plugins that start children and then exit. The
// children keep the plugin's output open.
func TestPluginChildrenExitWithPlugin(t *testing.T) {
	for name, start := range map[string]string{
		"in its group":           "sleep 600 &",
		"in a group of its own":  "setsid sleep 600 &",
		"without an environment": "env -i setsid sleep 600 &", // this child cannot be identified, but must not block Launch
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pidFile := filepath.Join(t.TempDir(), "pid")
			_, err := launch.Launch(t.Context(), "x", script(t, start+" echo $! >"+pidFile+"; exit 3"), launch.Options{})
			if err == nil || !strings.Contains(err.Error(), "(exit status 3)") {
				t.Errorf("error %v", err)
			}
			pid := readPID(t, pidFile)
			if name == "without an environment" {
				_ = syscall.Kill(pid, syscall.SIGKILL)
			}
			eventually(t, "it has ended", func() bool { return ended(pid) })
		})
	}
}
