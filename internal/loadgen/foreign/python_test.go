package foreign

import (
	"bufio"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// python starts the Python map plugin and returns the address on which it listens.
func python(t *testing.T) string {
	t.Helper()
	program := "/usr/bin/python3" // the one on PATH may be a wrapper that is slow to start
	if _, err := os.Stat(program); err != nil {
		program = "python3"
	}
	program = testenv.NeedProgram(t, testenv.Python, program)
	dir, err := os.MkdirTemp("", "frames") // t.TempDir can be too long for a socket path
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, testenv.Path("plugins/pymap/benchctl-plugin-pymap"))
	cmd.Env = append(os.Environ(), "BENCHCTL_PLUGIN=driver", "PLUGIN_UNIX_SOCKET_DIR="+dir)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have exited when its first connection closed
		_ = cmd.Wait()
		os.RemoveAll(dir)
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	parts := strings.Split(strings.TrimSpace(line), "|")
	if err != nil || len(parts) != 5 || parts[4] != "frames" {
		t.Fatalf("%q, %v", line, err)
	}
	return parts[3]
}

// TestPythonMapDriver replays the documented examples for plain keys against the Python
// plugin, and runs the conformance suite on it.
func TestPythonMapDriver(t *testing.T) {
	address := python(t)
	d, err := Connect(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("unix", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, v := range vectors(t) {
		if plain := map[string]bool{"create": true, "create-again": true, "set": true, "put": true, "get": true, "list": true, "delete": true, "get-absent": true, "close": true}; !plain[v.name] {
			continue
		}
		if _, err := conn.Write(v.asks); err != nil {
			t.Fatal(err)
		}
		got := make([]byte, len(v.answer))
		if _, err := io.ReadFull(conn, got); err != nil {
			t.Fatal(err)
		}
		if v.answer[4] == operations { // ignore the timestamps, which differ
			copy(got[frameHead+1:frameHead+17], v.answer[frameHead+1:])
		}
		if string(got) != string(v.answer) {
			t.Errorf("%s: % x, want % x", v.name, got, v.answer)
		}
	}
	// The frames have no request for an inspection, so every answer must be unknown.
	setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, Timeout: time.Minute, Options: map[string]string{"ahead": "1"}}
	found, err := drivertest.Serve(t, d).Inspect(t.Context(), setup, true)
	if err != nil || found.Members != nil || found.OtherData != nil || found.Space != nil {
		t.Errorf("inspection %+v, error %v", found, err)
	}
	for _, r := range drivertest.Results(t, d, driver.Setup{}) {
		if r.Verdict == conformance.Failed {
			t.Errorf("%s: %s", r.Case, r.Detail)
		}
	}
}
