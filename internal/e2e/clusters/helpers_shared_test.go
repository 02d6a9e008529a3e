package clusters_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
)

// deployShared starts the cluster.
func deployShared(t *testing.T, s clitest.SharedStore) *drivertest.Deployment {
	t.Helper()
	drivertest.Needs(t, s.Driver)
	testenv.Slow(t)
	testenv.WithoutRace(t)
	return drivertest.Deploy(t, s.Driver, s.Setup)
}

// briefParams holds the parameter values that shorten a workload. The compaction interval is short
// enough that a compaction would happen. With the short sessions of this test, the renewals of 1,000
// live clients would overload a busy machine.
var briefParams = map[string]string{
	"duration": "100ms", "warmup": "30ms", "keys": "100", "tries": "2", "compaction": "10ms",
	"instances": "20", "readers": "20", "clients": "30", "holders": "2",
}

// startBriefly starts an experiment with short forms of the workloads.
func startBriefly(t *testing.T, s clitest.SharedStore, endpoints []string, definitions ...*workload.Definition) *clitest.Process {
	name, options := s.Info().Name, ""
	if s.Session != "" {
		options = name + ".session-timeout: " + s.Session
	}
	plan := &strings.Builder{}
	fmt.Fprintf(plan, "name: all\nstores: [%s]\nthreads: 3\nsetups: [{endpoints: {%[1]s: ['%s']}, options: {%s}}]\nworkloads:\n",
		name, strings.Join(endpoints, "', '"), options)
	for _, d := range definitions {
		var params []string
		for _, p := range d.Params {
			if value, ok := briefParams[p.Name]; ok {
				params = append(params, p.Name+": "+value)
			}
		}
		fmt.Fprintf(plan, "  - {workload: %s, params: {%s}}\n", d.Ref(), strings.Join(params, ", "))
	}
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(plan.String()), 0o600))
	return clitest.Start(t, filepath.Join(dir, "a.db"), "run", filepath.Join(dir, "all.yaml"), "--reuse-clusters", "--storage-limit", ampleStorage)
}

// startProxy starts the program that command returns for a free address, and returns the address.
func startProxy(t *testing.T, command func(address, dir string) *exec.Cmd) string {
	t.Helper()
	address := clitest.Loopback(clitest.FreePorts(t, 1)[0])
	cmd := command(address, t.TempDir())
	cmd.Stderr = t.Output()
	testenv.Must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	clitest.Eventually(t, "the proxy listens", func() bool { return clitest.Accepts(address) })
	return address
}

// behindNginx returns an address that balances gRPC over all members, and has no /metrics.
func behindNginx(t *testing.T, members ...string) string {
	t.Helper()
	program := testenv.NeedProgram(t, testenv.Nginx, "/usr/sbin/nginx")
	return startProxy(t, func(address, dir string) *exec.Cmd {
		config := fmt.Sprintf(`daemon off; master_process off; pid pid; events {}
http {
	access_log off; client_max_body_size 0;
	client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
	upstream etcd { server %s; }
	server { listen %s http2; location / { grpc_pass grpc://etcd; } }
}`, strings.Join(members, "; server "), address)
		return exec.Command(program, "-p", dir, "-c", tempFile(t, "nginx.conf", config), "-e", "stderr")
	})
}

// tempFile writes a temporary file, and returns its path.
func tempFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	testenv.Must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// fillWorkload returns a workload file with one phase.
func fillWorkload(t *testing.T, valueSize int, phase string) string {
	const text = "name: fill\nversion: 1\nsummary: test\nsource: test\nkeys: {space: thread}\nvalues: {size: %d}\nphases:\n  - {name: load, %s}\n"
	return tempFile(t, "fill.yaml", fmt.Sprintf(text, valueSize, phase))
}

// etcdState returns the cluster's revision, and how many keys, leases and alarms it has.
func etcdState(e *clitest.UsersEtcd) (state struct{ Revision, Keys, Leases, Alarms int }) {
	e.T.Helper()
	ctx := e.T.Context()
	keys, err1 := e.Admin.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithCountOnly())
	leases, err2 := e.Admin.Leases(ctx)
	alarms, err3 := e.Admin.AlarmList(ctx)
	testenv.Must(e.T, errors.Join(err1, err2, err3))
	state.Revision = int(keys.Header.Revision)
	state.Keys = int(keys.Count)
	state.Leases = len(leases.Leases)
	state.Alarms = len(alarms.Alarms)
	return state
}

// expectUnharmed checks that the cluster has no keys, leases or alarms.
func expectUnharmed(e *clitest.UsersEtcd) {
	e.T.Helper()
	if s := etcdState(e); s.Keys+s.Leases+s.Alarms > 0 {
		e.T.Errorf("left behind: %+v", s)
	}
}
