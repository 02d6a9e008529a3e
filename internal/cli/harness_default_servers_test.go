package cli

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// defaultServer is a server with its package's default configuration, except for its addresses and
// directories. No driver takes part in starting it.
type defaultServer struct {
	sharedStore
	// command returns the server's command line, and its client address. `extra` holds settings.
	command func(t *testing.T, dir string, extra []string) (args []string, address string)
	// A new connection that sends `hello` gets an answer that contains `answer` if the server is ready.
	hello, answer string
}

const http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"

var (
	defaultEtcd      = defaultServer{sharedStore{Driver: etcd.Driver(), join: joinEtcd}, etcdCommand, "GET /version HTTP/1.0\r\n\r\n", " 200 "}
	defaultKine      = defaultServer{sharedStore{Driver: kine.Driver(), join: joinKine}, kineCommand, http2Preface, "\x04"}
	defaultZooKeeper = defaultServer{sharedStore{Driver: zookeeper.Driver(), join: joinZooKeeper}, zooKeeperCommand, "srvr", "Mode: "}
	defaultConsul    = defaultServer{sharedStore{Driver: consul.Driver(), join: joinConsul}, consulCommand, "GET /v1/catalog/nodes HTTP/1.0\r\n\r\n", `"Node"`}
	defaultNATS      = defaultServer{sharedStore{Driver: nats.Driver(), join: joinNATS}, natsCommand, "", "INFO "}
	defaultRedis     = defaultServer{sharedStore{Driver: redis.Driver(), join: joinRedis}, redisCommand, "PING\r\n", "+PONG"}
)

func freePorts(t *testing.T, n int) []int {
	ports, err := host.This.TakePorts(t.Context(), n)
	testenv.Must(t, err)
	t.Cleanup(func() { host.This.ReleasePorts(ports...) })
	return ports
}

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func etcdCommand(t *testing.T, dir string, extra []string) ([]string, string) {
	program, ports := testenv.NeedProgram(t, testenv.Etcd, "etcd"), freePorts(t, 2)
	client, peer := "http://"+loopback(ports[0]), "http://"+loopback(ports[1])
	if strings.Contains(strings.Join(extra, " "), "--cert-file") {
		client = "https://" + loopback(ports[0])
	}
	return append([]string{
		program, "--data-dir", filepath.Join(dir, "data"), "--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer,
	}, extra...), loopback(ports[0])
}

func kineCommand(t *testing.T, _ string, _ []string) ([]string, string) {
	ports := freePorts(t, 2)
	return []string{"kine", "--listen-address", loopback(ports[0]), "--metrics-bind-address", loopback(ports[1])}, loopback(ports[0])
}

// zooKeeperCommand starts Debian's ZooKeeper, which has no admin server. The test owns the admin
// port of the server's address, because the driver asks there.
func zooKeeperCommand(t *testing.T, dir string, extra []string) ([]string, string) {
	var config []byte
	testenv.Need(t, testenv.ZooKeeper, func() (err error) {
		config, err = os.ReadFile("/etc/zookeeper/conf/zoo.cfg")
		return err
	})
	ip, port := fmt.Sprintf("127.58.%d.%d", rand.IntN(256), 1+rand.IntN(254)), freePorts(t, 1)[0]
	admin, err := net.Listen("tcp", ip+":8080")
	testenv.Must(t, err)
	server := &http.Server{Handler: http.NotFoundHandler(), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(admin) }()
	t.Cleanup(func() { server.Close() })
	config = fmt.Appendf(config, "\ndataDir=%s\nclientPortAddress=%s\nclientPort=%d\nadmin.enableServer=false\n%s\n", dir, ip, port, strings.Join(extra, "\n"))
	file := filepath.Join(dir, "zoo.cfg")
	testenv.Must(t, os.WriteFile(file, config, 0o600))
	return []string{"java", "-Xmx256m", quickCompiler, "-cp", "/usr/share/java/zookeeper.jar", "org.apache.zookeeper.server.quorum.QuorumPeerMain", file}, fmt.Sprint(ip, ":", port)
}

func consulCommand(t *testing.T, dir string, _ []string) ([]string, string) {
	ports := freePorts(t, 3)
	config := fmt.Sprintf(`disable_update_check = true
ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }`, ports[0], ports[1], ports[2])
	return []string{"consul", "agent", "-server", "-bootstrap", "-bind", "127.0.0.1", "-data-dir", dir, "-hcl", config}, loopback(ports[0])
}

// natsCommand takes the settings of JetStream first in `extra`, and then those of the server.
func natsCommand(t *testing.T, dir string, extra []string) ([]string, string) {
	address, file := loopback(freePorts(t, 1)[0]), filepath.Join(dir, "nats.conf")
	var settings [2]string
	copy(settings[:], extra)
	testenv.Must(t, os.WriteFile(file, fmt.Appendf(nil, "listen: %q\njetstream { store_dir: %q\n%s }\n%s\n", address, dir, settings[0], settings[1]), 0o600))
	return []string{"benchctl-plugin-nats", "nats-server", "-c", file}, address
}

func redisCommand(t *testing.T, _ string, extra []string) ([]string, string) {
	port := freePorts(t, 1)[0]
	return append([]string{"redis-server", "--bind", "127.0.0.1", "--port", fmt.Sprint(port)}, extra...), loopback(port)
}

// startProcess runs a program until the test ends, and shows its output if the test fails.
func startProcess(t *testing.T, dir string, args ...string) (pid int) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	testenv.Must(t, err)
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = dir, log, log, &syscall.SysProcAttr{Setpgid: true}
	testenv.Must(t, cmd.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		log.Close()
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("%s said:\n%s", args[0], text[max(len(text)-1000, 0):])
		}
	})
	return cmd.Process.Pid
}

// ownCluster is a running defaultServer.
type ownCluster struct {
	defaultServer
	t       *testing.T
	address string
	pid     int
}

// launch starts the server without waiting for it.
func (s defaultServer) launch(t *testing.T, extra ...string) *ownCluster {
	t.Helper()
	drivertest.Needs(t, s.Driver)
	testenv.Slow(t)
	testenv.WithoutRace(t)
	dir := t.TempDir()
	args, address := s.command(t, dir, extra)
	pid := startProcess(t, dir, args...)
	return &ownCluster{s, t, address, pid}
}

func (s defaultServer) start(t *testing.T, extra ...string) *ownCluster {
	t.Helper()
	c := s.launch(t, extra...)
	eventually(t, "the server is ready", func() bool { return c.greet() == nil })
	return c
}

// greet opens a new connection, and checks that the server answers on it.
func (c *ownCluster) greet() error {
	conn, err := net.DialTimeout("tcp", c.address, time.Minute)
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	_, err = io.WriteString(conn, c.hello)
	var got []byte
	for part := make([]byte, 4096); !strings.Contains(string(got), c.answer); {
		if err != nil {
			return fmt.Errorf("%w after %.200q", err, got)
		}
		var n int
		n, err = conn.Read(part)
		got = append(got, part[:n]...)
	}
	return nil
}

// share connects a bystander, which also keeps opening new connections until the test ends.
func (c *ownCluster) share() *bystander {
	b, done := c.enter(c.t, []string{c.address}), make(chan struct{})
	var connecting sync.WaitGroup
	connecting.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(100 * time.Millisecond):
			}
			if err := c.greet(); err != nil {
				c.t.Errorf("the bystander's new connection failed: %v", err)
				return
			}
		}
	})
	c.t.Cleanup(func() { close(done); connecting.Wait() })
	return b
}

// begin starts a command on the cluster, with a new archive.
func (c *ownCluster) begin(args ...string) *started {
	c.t.Helper()
	return start(c.t, filepath.Join(c.t.TempDir(), "a.db"), append(args, "--store", c.Info().Name, "--endpoints", c.address)...)
}

// exits runs a command on the cluster, checks its exit code, and logs its output.
func (c *ownCluster) exits(want int, args ...string) *started {
	c.t.Helper()
	s := c.begin(args...)
	if code := s.wait(); code != want && (want != cmdenv.ExitDone || code != cmdenv.ExitThreshold) { // a busy machine may miss a target
		c.t.Fatalf("%v: exit code %d, want %d:\n%s%s", args, code, want, &s.stderr, &s.stdout)
	}
	c.t.Logf("%v:\n%s%s", args, &s.stderr, &s.stdout)
	return s
}

// refuses checks that a run and its dry run are both rejected, with the given words.
func (c *ownCluster) refuses(args string, words ...string) {
	c.t.Helper()
	for _, more := range []string{"", " --dry-run"} {
		s := c.exits(cmdenv.ExitUsage, strings.Fields("run "+args+more)...)
		expectMentions(c.t, s.stderr.String(), words...)
		if strings.Contains(s.stderr.String(), "--free-space") || s.is("exists (select 1 from runs)") {
			c.t.Errorf("%s: a run began, or the advice is unsafe:\n%s", args, &s.stderr)
		}
	}
}
