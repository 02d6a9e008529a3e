package adapter

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

const greets = "echo benchctl-adapter 1 lib 2.0; "

func shell(script string) []string { return []string{"/bin/sh", "-c", script} }

func TestCheckNamesTheLibraryOrTheCause(t *testing.T) {
	for name, c := range map[string]struct{ script, want string }{
		"healthy":          {greets + "cat", "lib 2.0||<nil>"},
		"settings":         {`printf 'benchctl-adapter 1 lib 2.0 no\033 retry\r\n'`, "lib 2.0|no retry|<nil>"},
		"silent":           {"true", "exited early"},
		"another version":  {"echo benchctl-adapter 2", "speaks protocol 2"},
		"no version":       {"echo benchctl-adapter 1 lib", "LIBRARY VERSION"},
		"a stack trace":    {`printf 'no module\n\tat main\n' >&2; exit 3`, "(exit status 3); stderr: no module"},
		"killed":           {greets + "kill -9 $$", "died (signal: killed)"},
		"endless lines":    {greets + "yes", `"y" instead of a reply`},
		"an endless line":  {"cat /dev/zero", "more than 64 KiB"},
		"endless stderr":   {"cat /dev/zero >&2", "flooded stderr"},
		"an unasked reply": {greets + "echo 7 ok", "unknown request"},
	} {
		t.Run(name, func(t *testing.T) {
			about, err := Check(t.Context(), shell(c.script), nil)
			got := fmt.Sprintf("%s|%s|%v", about.Name, about.Settings, err)
			if !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
	_, err := Check(t.Context(), []string{filepath.Join(t.TempDir(), "missing")}, nil)
	if !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing program gives %v", err)
	}
}

func TestAnErrorKeepsItsCause(t *testing.T) {
	for runtime, c := range map[string]struct{ before, cause, after string }{
		"Node":          {"loader:1210\n  throw err;\n\n", "Error: Cannot find module 'x'", "\nRequire stack:\n- /a.js\n    at f {\n}\n\nNode.js v20\n"},
		"Node's import": {"", "Error [ERR_MODULE_NOT_FOUND]: Cannot find package 'x'", "\n}\n}\nNode.js v20\n"},
		"Go":            {"", "panic: no endpoints", "\n\ngoroutine 1 [running]:\nmain.handleError(0x1)\n\t/a.go:3\nmain.main()\n"},
		"Java":          {"", `Exception in thread "main" java.io.IOException: refused`, "\n\tat A\nclosing\nclosing\nclosed\n"},
		"Python":        {"KeyError: 1\nDuring handling\nTraceback:\n  File a\n", "ModuleNotFoundError: No module named 'x'", "\n"},
		"a later exit":  {"error: retrying\n1\n2\n3\n", "giving up", "\n"},
	} {
		stderr := tail{text: []byte(c.before + c.cause + c.after)}
		got := stderr.lastLines()
		if !strings.Contains(got, c.cause) {
			t.Errorf("%s: got %q, want %q in it", runtime, got, c.cause)
		}
	}
}

func TestAnAdapterGetsItsSetupAndRequests(t *testing.T) {
	script := greets + `read id rest; echo $id ok; read id rest
		echo $id error $rest $BENCHCTL_ENDPOINTS $BENCHCTL_SESSION_TIMEOUT_MS $BENCHCTL_READS; cat`
	setup := driver.Setup{Endpoints: []string{"a:1", "b:2"}, Reads: driver.Sequential}
	a, err := Start(t.Context(), shell(script), setup, 18*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	c, err := a.OpenLibraryClient(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	err = c.Put(t.Context(), "/k", []byte("v"))
	if fmt.Sprint(err) != "put 0 /k v a:1,b:2 18000 sequential" {
		t.Errorf("the adapter got %v", err)
	}
}

// The adapter and its descendants hold a FIFO open, which ends when the last of them has gone.
func TestNoDescendantOutlivesTheParent(t *testing.T) {
	if os.Getenv("ADAPTER_FIFO") != "" {
		actAsParent(t)
		return
	}
	for _, end := range []string{"closes", "is killed", "closes a suspended group"} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "fifo")
			err := syscall.Mkfifo(path, 0o600)
			if err != nil {
				t.Fatal(err)
			}
			held := make(chan []byte, 1)
			go func() {
				text, _ := os.ReadFile(path)
				held <- text
			}()
			parent := exec.Command(os.Args[0], "-test.run=^TestNoDescendantOutlivesTheParent$")
			parent.Env = append(os.Environ(), "ADAPTER_FIFO="+path, "ADAPTER_PARENT="+end)
			output, err := parent.CombinedOutput()
			if (err != nil) != (end == "is killed") {
				t.Fatalf("%v: %s", err, output)
			}
			select {
			case text := <-held:
				if string(text) != "held\n" {
					t.Errorf("the FIFO has %q: %s", text, output)
				}
			case <-time.After(time.Minute):
				t.Error("a process is left")
			}
		})
	}
}

func actAsParent(t *testing.T) {
	script := `exec 3>"$ADAPTER_FIFO"; trap '' HUP TERM; env -i sleep 100 & echo held >&3; `
	if runtime.GOOS == "linux" {
		script += "setsid sh -c 'sleep 100 &'; "
	}
	script += greets
	if os.Getenv("ADAPTER_PARENT") == "closes a suspended group" {
		script += "kill -STOP 0; "
	}
	a, err := Start(t.Context(), shell(script+"sleep 100"), driver.Setup{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	if os.Getenv("ADAPTER_PARENT") == "is killed" {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
	a.Close()
}

func FuzzOutput(f *testing.F) {
	f.Add("benchctl-adapter 1 a\x1b[2J \xff c\n1 error \x00\n")
	f.Add("benchctl-adapter 1 " + strings.Repeat("é", 200) + " 1\n" + strings.Repeat("x", 9000) + "\n")
	f.Add("\u202e\n")
	f.Fuzz(func(t *testing.T, output string) {
		var texts []string
		a, err := Attach(t.Context(), io.Discard, strings.NewReader(output))
		if err == nil {
			<-a.life.Done()
			err = a.Fail(nil)
			texts = []string{a.about.Name, a.about.Settings}
		}
		for _, text := range append(texts, err.Error()) {
			if text != protocol.Line(text) {
				t.Errorf("%q is not one short, printable line", text)
			}
		}
	})
}
