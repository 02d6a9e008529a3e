package clitest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// DefaultServer is a server with its package's default configuration, except for its addresses and
// directories. No driver takes part in starting it.
type DefaultServer struct {
	SharedStore
	// Command returns the server's command line, and its client address. `extra` holds settings.
	Command func(t *testing.T, dir string, extra []string) (args []string, address string)
	// A new connection that sends `hello` gets an answer that contains `answer` if the server is ready.
	hello, answer string
}

const http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"

// The default servers of the stores.
var (
	DefaultEtcd      = DefaultServer{SharedStore{Driver: etcd.Driver(), Join: JoinEtcd}, etcdCommand, "GET /version HTTP/1.0\r\n\r\n", " 200 "}
	DefaultKine      = DefaultServer{SharedStore{Driver: kine.Driver(), Join: JoinKine}, kineCommand, http2Preface, "\x04"}
	DefaultZooKeeper = DefaultServer{SharedStore{Driver: zookeeper.Driver(), Join: JoinZooKeeper}, ZooKeeperCommand, "srvr", "Mode: "}
	DefaultConsul    = DefaultServer{SharedStore{Driver: consul.Driver(), Join: JoinConsul}, consulCommand, "GET /v1/catalog/nodes HTTP/1.0\r\n\r\n", `"Node"`}
	DefaultNATS      = DefaultServer{SharedStore{Driver: nats.Driver(), Join: JoinNATS}, natsCommand, "", "INFO "}
	DefaultRedis     = DefaultServer{SharedStore{Driver: redis.Driver(), Join: JoinRedis}, redisCommand, "PING\r\n", "+PONG"}
)

// FreePorts reserves n ports until the test ends.
func FreePorts(t *testing.T, n int) []int {
	ports, err := host.This.TakePorts(t.Context(), n)
	testenv.Must(t, err)
	t.Cleanup(func() { host.This.ReleasePorts(ports...) })
	return ports
}

// Loopback returns the address of a port on 127.0.0.1.
func Loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func etcdCommand(t *testing.T, dir string, extra []string) ([]string, string) {
	program, ports := testenv.NeedProgram(t, testenv.Etcd, "etcd"), FreePorts(t, 2)
	client, peer := "http://"+Loopback(ports[0]), "http://"+Loopback(ports[1])
	if strings.Contains(strings.Join(extra, " "), "--cert-file") {
		client = "https://" + Loopback(ports[0])
	}
	return append([]string{
		program, "--data-dir", filepath.Join(dir, "data"), "--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer,
	}, extra...), Loopback(ports[0])
}

func kineCommand(t *testing.T, _ string, _ []string) ([]string, string) {
	ports := FreePorts(t, 2)
	return []string{"kine", "--listen-address", Loopback(ports[0]), "--metrics-bind-address", Loopback(ports[1])}, Loopback(ports[0])
}

// ZooKeeperCommand starts Debian's ZooKeeper, which has no admin server. The test owns the admin
// port of the server's address, because the driver asks there.
func ZooKeeperCommand(t *testing.T, dir string, extra []string) ([]string, string) {
	var config []byte
	testenv.Need(t, testenv.ZooKeeper, func() (err error) {
		config, err = os.ReadFile("/etc/zookeeper/conf/zoo.cfg")
		return err
	})
	ip, port := fmt.Sprintf("127.58.%d.%d", rand.IntN(256), 1+rand.IntN(254)), FreePorts(t, 1)[0]
	admin, err := net.Listen("tcp", ip+":8080")
	testenv.Must(t, err)
	server := &http.Server{Handler: http.NotFoundHandler(), ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(admin) }()
	t.Cleanup(func() { _ = server.Close() })
	config = fmt.Appendf(config, "\ndataDir=%s\nclientPortAddress=%s\nclientPort=%d\nadmin.enableServer=false\n%s\n", dir, ip, port, strings.Join(extra, "\n"))
	file := filepath.Join(dir, "zoo.cfg")
	testenv.Must(t, os.WriteFile(file, config, 0o600))
	args := []string{"java", "-Xmx256m", QuickCompiler, "-cp", "/usr/share/java/zookeeper.jar", "org.apache.zookeeper.server.quorum.QuorumPeerMain", file}
	return args, fmt.Sprint(ip, ":", port)
}

func consulCommand(t *testing.T, dir string, _ []string) ([]string, string) {
	ports := FreePorts(t, 3)
	config := fmt.Sprintf(`disable_update_check = true
ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }`, ports[0], ports[1], ports[2])
	return []string{"consul", "agent", "-server", "-bootstrap", "-bind", "127.0.0.1", "-data-dir", dir, "-hcl", config}, Loopback(ports[0])
}

// natsCommand takes the settings of JetStream first in `extra`, and then those of the server.
func natsCommand(t *testing.T, dir string, extra []string) ([]string, string) {
	address, file := Loopback(FreePorts(t, 1)[0]), filepath.Join(dir, "nats.conf")
	var settings [2]string
	copy(settings[:], extra)
	testenv.Must(t, os.WriteFile(file, fmt.Appendf(nil, "listen: %q\njetstream { store_dir: %q\n%s }\n%s\n", address, dir, settings[0], settings[1]), 0o600))
	return []string{"benchctl-plugin-nats", "nats-server", "-c", file}, address
}

func redisCommand(t *testing.T, _ string, extra []string) ([]string, string) {
	port := FreePorts(t, 1)[0]
	return append([]string{"redis-server", "--bind", "127.0.0.1", "--port", fmt.Sprint(port)}, extra...), Loopback(port)
}

// StartProcess runs a program until the test ends, and shows its output if the test fails.
func StartProcess(t *testing.T, dir string, args ...string) (pid int) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	testenv.Must(t, err)
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	testenv.Must(t, cmd.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		_ = log.Close()
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("%s said:\n%s", args[0], text[max(len(text)-1000, 0):])
		}
	})
	return cmd.Process.Pid
}
