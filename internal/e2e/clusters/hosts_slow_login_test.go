package clusters_test

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestAPendingLoginIsShown lets no login finish, so the text can only have appeared during the wait.
func TestAPendingLoginIsShown(t *testing.T) {
	t.Parallel()
	const link = "https://login.example/a/1f"
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	t.Cleanup(func() { silent.Close() })
	dead := fmt.Sprintf("Host n1\nHostName 127.0.0.1\nPort %d\nConnectTimeout 300\n", silent.Addr().(*net.TCPAddr).Port)
	for name, c := range map[string]struct{ command, config, keyOption, want string }{
		"a link on standard error":  {command: "run --store raftembed --nodes 1 --node-hosts ssh:n1 --dry-run", keyOption: `command="echo visit ` + link + ` >&2; read x" `, want: link},
		"a link on standard output": {command: "clean --store etcd --endpoints 127.0.0.1:1 --hosts ssh:n1", keyOption: `command="printf ` + link + `; read x" `, want: link},
		"a dead host":               {command: "hosts clean ssh:n1", config: dead, want: "still connecting to n1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := sshtest.Servers(t, 1)[0]
			bin, _, _ := strings.Cut(server.Path, ":")
			for file, text := range map[string]string{"config": c.config, "authorized": c.keyOption} {
				path := filepath.Join(bin, "..", file)
				old, err := os.ReadFile(path)
				testenv.Must(t, err)
				testenv.Must(t, os.WriteFile(path, append([]byte(text), old...), 0o600))
			}
			dir := t.TempDir()
			log, err := os.Create(filepath.Join(dir, "stderr"))
			testenv.Must(t, err)
			defer log.Close()
			s := clitest.Prepared(t, dir, []string{"PATH=" + server.Path}, filepath.Join(dir, "a.db"), strings.Fields(c.command)...)
			s.Cmd.Stderr = log
			s.Begin()
			clitest.Eventually(t, "the login is shown", func() bool {
				text, _ := os.ReadFile(log.Name())
				return strings.Contains(string(text), c.want)
			})
			testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt))
			s.Ends("the pending login", cmdenv.ExitInterrupted)
		})
	}
}
