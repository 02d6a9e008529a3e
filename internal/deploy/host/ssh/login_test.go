package ssh

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// SetSilenceTimeout shortens the timeout until the test ends. On a busy machine, a healthy login
// could exceed it.
func SetSilenceTimeout(t *testing.T, d time.Duration) {
	t.Helper()
	testenv.Quiet(t)
	before := silenceTimeout
	silenceTimeout = d
	t.Cleanup(func() { silenceTimeout = before })
}

// fakeLogins installs an ssh that reads a configuration for -G, and otherwise runs a script in the
// returned directory.
func fakeLogins(t *testing.T, config, script string) (dir string) {
	t.Helper()
	testenv.NeedProgram(t, testenv.SSH, "ssh")
	program, _ := exec.LookPath("ssh")
	dir = t.TempDir()
	script = fmt.Sprintf("#!/bin/sh\ncd '%s'\ncase \"$*\" in *' -G '*) exec %s -F config \"$@\";; esac\n%s\necho %sremoved\n", dir, program, script, marker)
	for name, text := range map[string]string{"ssh": script, "config": config} {
		err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700)
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return dir
}

// logInTo logs in to n hosts concurrently, and returns the errors.
func logInTo(t *testing.T, n int) []error {
	errs := make([]error, n)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { _, errs[i] = Clean(t.Context(), Target{Destination: fmt.Sprint("n", i)}) })
	}
	all.Wait()
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

func TestConnectTimeoutIsOnlyADefault(t *testing.T) {
	for config, want := range map[string]bool{"": true, "ConnectTimeout 300": false, "ProxyJump jump": false, "ProxyCommand false": false} {
		t.Run(config, func(t *testing.T) {
			dir := fakeLogins(t, config, `echo "$*" >arguments`)
			errs := logInTo(t, 1)
			arguments, err := os.ReadFile(filepath.Join(dir, "arguments"))
			if len(errs) > 0 || err != nil || strings.Contains(string(arguments), "ConnectTimeout") != want {
				t.Errorf("%v, %v, arguments %s", errs, err, arguments)
			}
		})
	}
}

func TestLoginMayTakeTheConfiguredTime(t *testing.T) {
	SetSilenceTimeout(t, time.Second)
	fakeLogins(t, "ConnectTimeout 300", "sleep 1.3")
	if errs := logInTo(t, 1); len(errs) > 0 {
		t.Error(errs)
	}
}

func TestDeadJumpHostCostsOneTimeout(t *testing.T) {
	SetSilenceTimeout(t, time.Second)
	t.Setenv("SSH_ASKPASS", "/no/such/program") // one login at a time
	fakeLogins(t, "ProxyJump dead", "[ -e repaired ] || { : >repaired; exec sleep 600; }")
	text := fmt.Sprint(logInTo(t, 3))
	if strings.Count(text, "did not answer within 1s") != 1 || strings.Count(text, "was not tried") != 2 {
		t.Error(text)
	}
	if errs := logInTo(t, 3); len(errs) > 0 {
		t.Error(errs)
	}
}

func TestFewLoginsAtOnce(t *testing.T) {
	for askpass, limit := range map[string]int{"": loginsAtOnce, "/no/such/program": 1} {
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			t.Setenv("SSH_ASKPASS", askpass)
			fakeLogins(t, "", fmt.Sprintf(`: >$$.pending; sleep 0.05; set -- *.pending; rm $$.pending; [ $# -le %d ] || exit 255`, limit))
			if errs := logInTo(t, 15); len(errs) > 0 {
				t.Error(errs)
			}
		})
	}
}
