package runs_test

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
	"github.com/benchctl/benchctl/plugins/zookeeper/zookeepertest"
)

// keys holds the credentials for a cluster that requires TLS, a client certificate and a
// password.
type keys struct {
	drivertest.Certificates
	credentials string // a file path
	password    string
}

// newKeys creates certificates and a file with a user name and password.
func newKeys(t *testing.T, password string) keys {
	t.Helper()
	k := keys{drivertest.NewCertificates(t), filepath.Join(t.TempDir(), "credentials"), password}
	if err := os.WriteFile(k.credentials, []byte(user+":"+password+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return k
}

const user = "root"

// options returns the driver options that point to the credentials.
func (k keys) options() map[string]string {
	return map[string]string{"tls-ca": k.CA, "tls-cert": k.Certificate, "tls-key": k.Key, "credentials": k.credentials}
}

// secrets returns the values that must never leave the credential files.
func (k keys) secrets(t *testing.T) [][]byte {
	t.Helper()
	secrets := [][]byte{[]byte(k.password)}
	for _, file := range []string{k.CA, k.Certificate, k.Key} {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		block, _ := pem.Decode(content)
		lines := bytes.Split(bytes.TrimSpace(content), []byte("\n"))
		secrets = append(secrets, block.Bytes, lines[1], lines[len(lines)-2])
	}
	return secrets
}

func TestClustersWithTLS(t *testing.T) {
	testenv.Slow(t)
	for _, test := range []struct {
		store     clitest.Subject
		speakTLS  func(driver.Driver, drivertest.Certificates) driver.Driver
		ask       func(t *testing.T, servers []string, config *tls.Config, password string)
		password  []string // parts of the errors for a wrong password, no password and a wrong CA
		none      []string
		authority []string
	}{
		{
			clitest.EtcdSubject, etcdtest.TLS,
			func(t *testing.T, servers []string, config *tls.Config, password string) {
				etcdtest.RequirePassword(t, servers, config, password)
			},
			[]string{"rejected the user or password", "etcd.credentials"},
			[]string{"not permitted", "/benchctl", "etcd.credentials"},
			[]string{"unknown authority", "etcd.tls-ca", "etcd.tls-cert", "etcd.tls-key"},
		},
		{
			clitest.ZookeeperSubject, zookeepertest.TLS,
			func(t *testing.T, servers []string, config *tls.Config, password string) {
				zookeepertest.RequirePassword(t, servers, config, user, password)
			},
			[]string{"password is wrong", "/benchctl", "zookeeper.credentials"},
			[]string{"password are required", "/benchctl", "zookeeper.credentials"},
			[]string{"unknown authority", "zookeeper.tls-ca", "zookeeper.tls-cert", "zookeeper.tls-key"},
		},
	} {
		t.Run(test.store.Name(), func(t *testing.T) {
			drivertest.Needs(t, test.store.Driver)
			right, wrong := newKeys(t, "korrekt-pferd-batterie"), newKeys(t, "falsch-esel-akku")
			servers := drivertest.Deploy(t, test.speakTLS(test.store.Driver, right.Certificates), driver.Setup{Options: test.store.Options})
			config, err := driver.Setup{External: true, Options: right.options()}.TLS()
			if err != nil {
				t.Fatal(err)
			}
			test.ask(t, servers.Endpoints(), config, right.password)

			archive := filepath.Join(t.TempDir(), "a.db")
			run := func(change map[string]string) (s *clitest.Process, code int) {
				options := right.options()
				maps.Copy(options, change)
				args := []string{"run", "--store", test.store.Name(), "--endpoints", strings.Join(servers.Endpoints(), ","), "--threads", "2", "--duration", "100ms", "--warmup", "100ms"}
				s = clitest.Start(t, archive, append(args, test.store.Flags(options)...)...)
				return s, s.Wait()
			}
			s, code := run(nil)
			if code != cmdenv.ExitDone {
				t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
			}
			s.Expect("select state, (select sum(errors) from summaries), (select sum(ops) from summaries) > 0 from runs", "complete,0,1")
			s.NoneLeft()
			outside := servers.Setup
			outside.External = true
			maps.Copy(outside.Options, right.options())
			leavesNothing(t, test.store.Driver, outside)

			refused := func(change map[string]string, want []string) {
				t.Helper()
				s, code := run(change)
				if code != cmdenv.ExitFailed {
					t.Errorf("exit code %d, want %d", code, cmdenv.ExitFailed)
				}
				const lastRun = " from runs order by id desc limit 1"
				s.Expect("select state"+lastRun, "failed")
				_, printed, _ := strings.Cut(s.Stderr.String(), "1 of 1 runs failed")
				for _, failure := range []string{printed, s.Ask("select error" + lastRun)} {
					clitest.ExpectMentions(t, failure, "plugin "+test.store.Name(), " at "+servers.Endpoints()[0]+":")
					clitest.ExpectMentions(t, failure, want...)
				}
				s.NoneLeft()
			}
			refused(map[string]string{"credentials": wrong.credentials}, test.password)
			refused(map[string]string{"credentials": ""}, test.none)
			refused(map[string]string{"tls-ca": wrong.CA}, test.authority)
			t.Setenv("BENCHCTL_"+strings.ToUpper(test.store.Name())+"_CREDENTIALS", user+":"+wrong.password)
			refused(map[string]string{"credentials": ""}, test.password)

			s.Verify()
			if running := servers.Running(); len(running) != 1 {
				t.Errorf("benchctl has ended servers that are not its own: %v run", running)
			}
			keepsNo(t, archive, append(right.secrets(t), wrong.secrets(t)...), right.credentials)
		})
	}
}

// leavesNothing checks that the runs left no keys in an external cluster. /benchctl itself
// may exist.
func leavesNothing(t *testing.T, d driver.Driver, setup driver.Setup) {
	t.Helper()
	store, err := d.Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	session, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	if left, err := session.List(t.Context(), []byte("/")); err != nil || len(left) > 0 && !slices.Equal(left, []string{"/benchctl"}) {
		t.Errorf("left in the cluster: %.300q, %v", left, err)
	}
}

// keepsNo checks that an archive's bytes contain none of the secrets. As a control, the
// bytes must contain the string `something`.
func keepsNo(t *testing.T, archive string, secrets [][]byte, something string) {
	t.Helper()
	files, err := filepath.Glob(archive + "*")
	if err != nil {
		t.Fatal(err)
	}
	var all []byte
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, content...)
	}
	for _, secret := range secrets {
		if bytes.Contains(all, secret) {
			t.Errorf("the archive has the secret %q", secret)
		}
	}
	if !bytes.Contains(all, []byte(something)) {
		t.Errorf("%s is not in %v", something, files)
	}
}
