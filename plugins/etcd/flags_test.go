package etcd

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestFlagsAreCheckedAndChangeGuarantees(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		option, value string
		external      bool
		want          string // part of the guarantees or of the error
	}{
		{"flag.unsafe-no-fsync", "1", false, "in memory"},
		{"flag.unsafe-no-fsync", "false", false, "after fsync"},
		{"flag.unsafe-no-fsync", "", false, "after fsync"},
		{"tls", "true", false, "over TLS"},
		{"flag.data-dir", "x", false, "etcd.flag.data-dir cannot be set"},
		{"flag.listen-peer-urls", "x", false, "etcd.flag.listen-peer-urls cannot be set"},
		{"flag.-data-dir", "x", false, "without leading hyphens"},
		{"flag.snapshot-cuont", "1", false, "flag provided but not defined: -snapshot-cuont"},
		{"flag.snapshot-count", "many", false, `invalid value "many" for flag -snapshot-count`},
		{"flag.snapshot-count", "1", true, "only to clusters that benchctl deploys"},
		{"tls", "true", true, "only to clusters that benchctl deploys"},
	} {
		setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, External: test.external}
		var g driver.Guarantees
		var err error
		if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, map[string]string{test.option: test.value}); err == nil {
			g, err = Driver().Guarantees(t.Context(), setup)
		}
		got := g.String()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%s=%s: got %q, want %q", test.option, test.value, got, test.want)
		}
	}
}

func TestOnlyHarmfulVariablesAreRefused(t *testing.T) {
	t.Parallel()
	for variable, accepted := range map[string]bool{
		"ETCD_VERSION=3.5": true, "ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381": true, "ETCD_CLIENT_CERT_AUTH=false": true,
		"ETCD_FORCE_NEW_CLUSTER=0": true, "ETCD_PEER_AUTO_TLS=False": true, "ETCD_PROXY=off": true, "ETCD_DISCOVERY_FALLBACK=proxy": true,
		"ETCD_WAL_DIR=": true, "ETCD_wal_dir=log": true, "ETCD_SNAPSHOT_COUNT=5": true,

		"ETCD_LISTEN_METRICS_URLS=http://localhost:1,http://0.0.0.0:2": false, "ETCD_LISTEN_METRICS_URLS=http://:1": false,
		"ETCD_WAL_DIR=false": false, "ETCD_FORCE_NEW_CLUSTER=true": false, "ETCD_CLIENT_CERT_AUTH=no": false, "ETCD_PROXY=on": false,
		"ETCD_DISCOVERY=x": false, "ETCD_DISCOVERY_SRV=x": false, "ETCD_INITIAL_CLUSTER_STATE=new": false, "ETCD_LISTEN_CLIENT_HTTP_URLS=x": false,
	} {
		key, value, _ := strings.Cut(variable, "=")
		err := checkVariables(driver.Setup{Env: map[string]string{key: value}})
		if (err == nil) != accepted {
			t.Errorf("%s: %v", variable, err)
		}
	}
	withTLS := driver.Setup{Options: map[string]string{"tls": "true"}, Env: map[string]string{"ETCD_CLIENT_CERT_AUTH": "false"}}
	if checkVariables(withTLS) == nil {
		t.Error("accepted a variable that conflicts with a flag of etcd.tls=true")
	}
}

func TestDeployWithTLSAndFlags(t *testing.T) {
	t.Parallel()
	for server, binary := range map[string]string{"bundled": "", "installed": "etcd"} {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			if binary != "" {
				testenv.NeedProgram(t, testenv.Etcd, binary)
			}
			ctx := t.Context()
			deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Timeout: hangThreshold, Options: map[string]string{
				"binary": binary, "tls": "true", "flag.max-request-bytes": "4096",
			}})
			leader := must(deployed.Leader(ctx))(t)
			if err := deployed.KillNode(ctx, leader); err != nil {
				t.Fatal(err)
			}
			if err := deployed.StartNode(ctx, leader); err != nil {
				t.Fatal(err)
			}
			largest := must(Driver().Guarantees(ctx, deployed.Setup))(t).LargestValue
			s := openAll(t, deployed.Setup, 1)[0]
			if err := s.Create(ctx, []byte("/benchctl/fits"), make([]byte, largest)); err != nil {
				t.Errorf("create a value of the declared limit, %d bytes: %v", largest, err)
			}
			if err := s.Create(ctx, []byte("/benchctl/large"), make([]byte, 4097)); err == nil {
				t.Error("the server ignores max-request-bytes")
			}
			for _, m := range must(s.client.MemberList(ctx))(t).Members {
				if !strings.HasPrefix(m.PeerURLs[0], "https://") || !strings.HasPrefix(m.ClientURLs[0], "https://") {
					t.Errorf("member without TLS: %v", m)
				}
			}
			other := deployed.Setup
			other.Secret = "another"
			if _, err := Driver().Open(ctx, other); err == nil || !strings.Contains(err.Error(), "x509") {
				t.Errorf("open with the certificates of another cluster: %v", err)
			}
		})
	}
}

func TestSettingsThatOverrideOrReachOutside(t *testing.T) {
	t.Parallel()
	type pairs = map[string]string
	for _, test := range []struct {
		options, env         pairs
		ineffective, outside string
		refused              bool
	}{
		{},
		{options: pairs{"flag.quota-backend-bytes": "4096"}, ineffective: "quota"},
		{env: pairs{"ETCD_QUOTA_BACKEND_BYTES": "4096"}, ineffective: "quota"},
		{options: pairs{"flag.unsafe-no-fsync": "true"}, ineffective: "sync"},
		{options: pairs{"flag.log-outputs": "stderr,/var/log/etcd.log"}, outside: "flag.log-outputs"},
		{options: pairs{"flag.log-outputs": "etcd.log,/dev/stderr", "flag.cors": "http://localhost/a"}},
		{env: pairs{"ETCD_LOG_OUTPUTS": "../etcd.log"}, outside: "env.ETCD_LOG_OUTPUTS"},
		{env: pairs{"ETCD_EXPERIMENTAL_ENABLE_DISTRIBUTED_TRACING": "1"}, outside: "env.ETCD_EXPERIMENTAL_ENABLE_DISTRIBUTED_TRACING"},
		{options: pairs{"flag.enable-distributed-tracing": "false"}},
		{options: pairs{"flag.log-level": "info"}, env: pairs{"ETCD_LOG_LEVEL": "info"}, refused: true},
	} {
		setup := driver.Setup{Options: must(driver.FillOptions(name, Driver().Info().Options, test.options))(t), Env: test.env}
		var g driver.Guarantees
		err := declareSettings(&g, setup)
		named := func(found pairs) string { return strings.Join(slices.Sorted(maps.Keys(found)), "") }
		if (err != nil) != test.refused || named(g.Ineffective) != test.ineffective || named(g.Outside) != test.outside {
			t.Errorf("%+v: %v, %v, %v", test, g.Ineffective, g.Outside, err)
		}
	}
}

func TestNoFlagShadowsAVariable(t *testing.T) {
	t.Parallel()
	setup := driver.Setup{Options: must(driver.FillOptions(name, Driver().Info().Options, map[string]string{"sync": "false"}))(t)}
	for variable, flag := range map[string]string{
		"ETCD_QUOTA_BACKEND_BYTES": "--quota-backend-bytes", "ETCD_LOG_LEVEL": "--log-level", "ETCD_UNSAFE_NO_FSYNC": "--unsafe-no-fsync",
	} {
		for _, value := range []string{"", "1"} {
			setup.Env = map[string]string{variable: value}
			nodes := must(etcd{}.Provision(t.Context(), setup, []driver.Place{{Host: "127.0.0.1", Ports: []int{1, 2}}}))(t)
			if slices.Contains(nodes[0].Command, flag) != (value == "") {
				t.Errorf("%s=%s: %v", variable, value, nodes[0].Command)
			}
		}
	}
}

func TestLogDirHoldsTheWAL(t *testing.T) {
	t.Parallel()
	setup := driver.Setup{Options: must(driver.FillOptions(name, Driver().Info().Options, nil))(t)}
	places := []driver.Place{{Ports: []int{1, 2}, LogDir: "/fast disk/node-1"}, {Ports: []int{3, 4}}}
	nodes := must(etcd{}.Provision(t.Context(), setup, places))(t)
	at := slices.Index(nodes[0].Command, "--wal-dir")
	if at < 0 || nodes[0].Command[at+1] != "/fast disk/node-1/wal" || slices.Contains(nodes[1].Command, "--wal-dir") {
		t.Errorf("with a log directory: %q; without: %q", nodes[0].Command, nodes[1].Command)
	}
}
