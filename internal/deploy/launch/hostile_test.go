package launch_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// listenMutely prints a valid handshake and then accepts connections without responding.
func listenMutely() {
	socket := filepath.Join(os.Getenv("PLUGIN_UNIX_SOCKET_DIR"), "socket")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return
	}
	fmt.Printf("1|1|unix|%s|grpc|\n", socket)
	for {
		if _, err := listener.Accept(); err != nil {
			return
		}
	}
}

func TestUnresponsivePlugin(t *testing.T) {
	launch.ConnectWithin(t, time.Second)
	launch.AwaitCrashes(t, time.Millisecond)
	p, err := launch.Launch(t.Context(), "mute", binary(t, protocol.BinaryPrefix+"mute"), launch.Options{StartTimeout: time.Minute})
	if err == nil {
		defer p.Close()
		_, err = p.Describe(t.Context())
	}
	want := "plugin mute was unreachable when it was asked to describe itself, though its process is still running: connection error: "
	if !errors.Is(err, client.ErrPlugin) || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("\ngot  %v\nwant %s", err, want)
	}
}

func TestLogFloodKillsPlugin(t *testing.T) {
	launch.AllowLogs(t, 2<<20) // a busy machine may never exceed the default rate
	seen := &logs{}
	p := launched(t, "scripted", launch.Options{Log: seen.at(hclog.Error)})
	_, _, err := p.Prepare(t.Context(), setup("flood"))
	if want := "plugin scripted was killed when it was asked to prepare the setup: it flooded its log with more than 2 MiB"; !errors.Is(err, client.ErrPlugin) || err.Error() != want {
		t.Errorf("\ngot  %v\nwant %s", err, want)
	}
	if seen.String() != "" {
		t.Errorf("logged: %.200s", seen)
	}
}

// TestPluginsWritableByOthers grants other users write access in one way at a time.
func TestPluginsWritableByOthers(t *testing.T) {
	testenv.NeedRoot(t) // needed for chown
	above := t.TempDir()
	directory := filepath.Join(above, "bin")
	path := filepath.Join(directory, "benchctl-plugin-x")
	write(t, path, 0o755)
	for name, c := range map[string]struct {
		where string
		mode  fs.FileMode
		uid   int // 0 means the current user
		gid   int // 0 means the current user's group
		who   string
	}{
		"nobody can":                      {path, 0o755, 0, 0, ""},
		"the file":                        {path, 0o757, 0, 0, "everybody"},
		"its directory":                   {directory, 0o777, 0, 0, "everybody"},
		"a directory above":               {above, 0o777, 0, 0, "everybody"},
		"a sticky directory":              {directory, 0o777 | fs.ModeSticky, 0, 0, ""},
		"a group of many":                 {directory, 0o775, 0, 4242, "the group 4242"},
		"the user's own group":            {directory, 0o775, 0, 0, ""},
		"another user's file":             {path, 0o755, 4242, 0, "the user 4242"},
		"another user's directory":        {directory, 0o755, 4242, 0, "the user 4242"},
		"another user's sticky directory": {directory, 0o777 | fs.ModeSticky, 4242, 0, ""},
		"another user's far above":        {above, 0o755, 4242, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			before, err := os.Stat(c.where)
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := errors.Join(os.Chown(c.where, os.Geteuid(), os.Getegid()), os.Chmod(c.where, before.Mode())); err != nil {
					t.Fatal(err)
				}
			}()
			if c.uid+c.gid > 0 {
				if err := os.Chown(c.where, c.uid, c.gid); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Chmod(c.where, c.mode); err != nil {
				t.Fatal(err)
			}
			_, err = launch.Launch(t.Context(), "x", path, launch.Options{})
			want := path + " did not complete the plugin handshake (exit status 0)"
			if c.who != "" {
				want = "plugin " + path + " is not trusted because " + c.who + " can write to " + c.where + ": remove that write permission, or install your own copy with `benchctl plugin install " + path + "`"
			}
			if !errors.Is(err, client.ErrPlugin) || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("\ngot  %v\nwant %s", err, want)
			}
		})
	}
}

// TestRunsCopyWithoutProcfs tests the code path of systems without /proc.
func TestRunsCopyWithoutProcfs(t *testing.T) {
	defer launch.WithoutDescriptors()()
	p := launched(t, "scripted", launch.Options{})
	if _, err := p.Describe(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestLocks(t *testing.T) {
	path := filepath.Join(t.TempDir(), launch.LockFile)
	if _, err := launch.ReadLock(path); !errors.Is(err, launch.ErrNoLock) {
		t.Errorf("error %v", err)
	}
	one, other := strings.Repeat("1f", 32), strings.Repeat("2e", 32)
	if err := os.WriteFile(path, launch.Lock{"b": one, "a": other}.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	lock, err := launch.ReadLock(path)
	if err != nil || lock["a"] != other || lock["b"] != one || len(lock) != 2 {
		t.Errorf("%v, %v", lock, err)
	}
	for _, c := range []struct{ store, sum, want string }{
		{"a", other, ""},
		{"a", one, "plugin a (sha256 1f1f1f1f1f1f…) does not match benchctl-plugins.lock (2e2e2e2e2e2e…): restore the locked binary, or lock this one with `benchctl plugin lock`"},
		{"c", one, "plugin c is not in benchctl-plugins.lock: if you trust it, add it with `benchctl plugin lock`"},
	} {
		if err := lock.Check(c.store, c.sum); (err == nil) != (c.want == "") || err != nil && (!errors.Is(err, client.ErrPlugin) || err.Error() != c.want) {
			t.Errorf("%s: %v", c.store, err)
		}
	}
	if err := os.WriteFile(path, []byte("# so\n\nno sum\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := launch.ReadLock(path); err == nil || !strings.HasSuffix(err.Error(), "benchctl-plugins.lock, line 3: want a SHA-256 and a plugin name: regenerate the file with `benchctl plugin lock`") {
		t.Errorf("error %v", err)
	}
}
