package zookeeper

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// answering starts a mock server and returns its address. The server responds to
// four-letter commands, and grants sessions with a 4 s timeout unless it is read-only.
func answering(t *testing.T, answers map[string]string) string {
	return listen(t, func(conn net.Conn) {
		request := make([]byte, 64)
		if _, err := io.ReadAtLeast(conn, request, 4); err != nil {
			return
		}
		if request[0] != 0 || strings.Contains(answers["srvr"], "read-only") {
			_, _ = io.WriteString(conn, answers[string(request[:4])])
			return
		}
		// Length, protocol version, timeout, session ID and an empty password.
		_ = binary.Write(conn, binary.BigEndian, []int32{20, 0, 4000, 0, 1, 0})
		_, _ = conn.Read(request)
	})
}

func external(t *testing.T, endpoints ...string) driver.Setup {
	t.Helper()
	options, err := driver.FillOptions(name, Driver().Info().Options, nil)
	if err != nil {
		t.Fatal(err)
	}
	return driver.Setup{Nodes: len(endpoints), Reads: driver.Linearizable, External: true, Endpoints: endpoints, Options: options, Timeout: hangThreshold}
}

const srvrHeader = "Zookeeper version: 3.8.0-5a02a05e, built on 2022-02-25 08:49 UTC\n"

func TestAHalfUpgradedEnsembleHasBothVersions(t *testing.T) {
	old := answering(t, map[string]string{"srvr": srvrHeader})
	upgraded := answering(t, map[string]string{"srvr": strings.Replace(srvrHeader, "3.8.0", "3.10.1", 1)})
	for _, endpoints := range [][]string{{old, upgraded}, {upgraded, old}} {
		s := &store{setup: external(t, endpoints...)}
		got, err := s.Version(t.Context())
		if want := "ZooKeeper 3.8.0+3.10.1"; got != want || err != nil {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}

func TestVersions(t *testing.T) {
	for want, resp := range map[string]string{
		"ZooKeeper 3.8.0":            srvrHeader + "Mode: leader\n",
		"ClickHouse Keeper 23.8.1.1": "ClickHouse Keeper version: v23.8.1.1-stable-1f2e\nLatency min/avg/max: 0/0/0\n",
		"":                           "srvr is not executed because it is not in the whitelist.\n",
	} {
		s := &store{setup: external(t, answering(t, map[string]string{"srvr": resp}))}
		if got, err := s.Version(t.Context()); got != want || err != nil {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}

func TestUnusableEndpointsAreRefused(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)
	greeting := listen(t, func(conn net.Conn) {
		_, _ = io.WriteString(conn, "INFO {\"port\":4222}\r\n")
		_, _ = io.Copy(io.Discard, conn)
	})
	readOnly := answering(t, map[string]string{"srvr": srvrHeader + "Mode: read-only\n"})
	for want, endpoint := range map[string]string{
		`not a ZooKeeper client port: the server responded with "HTTP/1.1 400`: web.Listener.Addr().String(),
		`not a ZooKeeper client port: the server responded with "INFO`:         greeting,
		"the server is in read-only mode":                                      readOnly,
		"has a scheme":                                                         "zk://" + readOnly,
		"instead of a chroot":                                                  readOnly + "/team",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			setup := external(t, endpoint)
			if _, err := Driver().Guarantees(t.Context(), setup); err == nil || !strings.Contains(err.Error(), want) {
				t.Error(err)
			}
			if !strings.Contains(endpoint, "/") {
				refused(t, "zookeeper at "+endpoint+": "+want, setup)
			}
		})
	}
}

func TestSeparateStandaloneServersAreRefused(t *testing.T) {
	err := checkMembers([]member{{endpoint: "a", mode: "standalone", sessionID: 1<<56 | 7<<16}, {endpoint: "b", mode: "standalone", sessionID: 1<<56 | 8<<16}})
	if err == nil || !strings.Contains(err.Error(), "a is a standalone server and shares no data with b") {
		t.Error(err)
	}
}

func TestObserversAndAnEvenNumberOfVoters(t *testing.T) {
	t.Parallel()
	server := func(role, syncs string) string {
		return answering(t, map[string]string{
			"srvr": srvrHeader + "Mode: " + role + "\n",
			"conf": "tickTime=500\nsyncLimit=4\n",
			"mntr": "zk_server_state\t" + role + "\nzk_quorum_size\t2\nzk_cnt_fsynctime\t" + syncs + "\nzk_cnt_sync_processor_queue_flush_time_ms\t" + syncs + "\n",
		})
	}
	leader, follower, observer := server("leader", "9"), server("follower", "9"), server("observer", "0")
	for note, test := range map[string]struct {
		endpoints []string
		want      driver.Durability
	}{
		"1 of the 3 endpoints are observers":              {[]string{observer, leader, follower}, driver.DurableFsync},
		"the endpoints include 1 of the 2 voting servers": {[]string{leader, observer}, driver.NotKnown},
		"all endpoints are observers":                     {[]string{observer}, driver.NotKnown},
	} {
		t.Run(note, func(t *testing.T) {
			t.Parallel()
			setup := external(t, test.endpoints...)
			g, err := Driver().Guarantees(t.Context(), setup)
			if err != nil || g.Durability != test.want || !strings.Contains(g.String(), note) || g.FailureDetection != "sync limit 2s (4 ticks of 500ms)" {
				t.Errorf("%+v, %v", g, err)
			}
			if want := "grants a session timeout of 4s instead of 10s"; !strings.Contains(g.String(), want) {
				t.Errorf("%s\nlacks: %s", g, want)
			}
		})
	}
}

func TestNotesDistinguishReadsWithAndWithoutSync(t *testing.T) {
	drivertest.Needs(t, Driver())
	setup := external(t)
	setup.External, setup.Nodes = false, 3
	for reads, want := range map[driver.Consistency]string{
		driver.Linearizable: "--reads sequential gives the same guarantee with one request",
		driver.Sequential:   "each read is one request, without a sync",
	} {
		setup.Reads = reads
		if g, err := Driver().Guarantees(t.Context(), setup); err != nil || g.Reads != driver.Sequential || !slices.Contains(g.Notes, want) {
			t.Errorf("%s: %+v, %v", reads, g, err)
		}
	}
}

func TestNodesOnIPv6(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	if listener, err := net.Listen("tcp", "[::1]:0"); err != nil {
		testenv.Skip(t, testenv.Capability, "no IPv6 loopback address")
	} else {
		listener.Close()
	}
	onIPv6 := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		places = slices.Clone(places)
		for i := range places {
			places[i].Host = "::1"
		}
		return own.Provision(ctx, setup, places)
	}}
	deployed := deploy(t, onIPv6, driver.Setup{Nodes: 3, Options: quick()})
	if !strings.HasPrefix(deployed.Endpoints()[0], "[::1]:") {
		t.Fatal(deployed.Endpoints())
	}
	if err := open(t, deployed.Setup).must(t, 0).Create(t.Context(), []byte("/a"), nil); err != nil {
		t.Error(err)
	}
}
