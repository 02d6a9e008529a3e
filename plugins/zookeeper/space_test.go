package zookeeper

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/enginetest"
)

// fakeServer answers the given four-letter commands, and rejects all others.
func fakeServer(t *testing.T, words map[string]string) string {
	t.Helper()
	return enginetest.Listen(t, func(conn net.Conn) {
		word := make([]byte, 4)
		_, _ = io.ReadFull(conn, word)
		if resp, ok := words[string(word)]; ok {
			fmt.Fprint(conn, resp)
		} else {
			fmt.Fprintf(conn, "%s is not executed because it is not in the whitelist.\n", word)
		}
	})
}

// fakeStore returns a store whose admin server answers the given commands for the first
// endpoint. Without commands, the admin port belongs to some other web server.
func fakeStore(t *testing.T, commands map[string]string, endpoints ...string) *store {
	t.Helper()
	_, port, _ := net.SplitHostPort(endpoints[0])
	mux := http.NewServeMux()
	for name, resp := range commands {
		mux.HandleFunc("/commands/"+name, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, resp) })
	}
	if commands != nil {
		mux.HandleFunc("/commands/configuration", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"client_port": %s, "error": null}`, port)
		})
	}
	admin := httptest.NewServer(mux)
	t.Cleanup(admin.Close)
	s, err := newStore(driver.Setup{Endpoints: endpoints})
	if err != nil {
		t.Fatal(err)
	}
	s.adminPort = admin.Listener.Addr().(*net.TCPAddr).Port
	return s
}

func mntr(size, znodes string) string {
	return "zk_server_state\tstandalone\nzk_znode_count\t" + znodes + "\nzk_approximate_data_size\t" + size + "\n"
}

func envi(heap string) string { return "Environment:\nos.name=Linux\nos.memory.max=" + heap + "\n" }

func TestSpaceIsUnknownOrRight(t *testing.T) {
	t.Parallel()
	const (
		unknown     = 0
		used, limit = 12_500_000*heapPerByte + 5*znodeOverhead, 96 << 20
		monitor     = `{"approximate_data_size": 12500000, "znode_count": 5, "error": null}`
		environment = `{"os.memory.max": "128MB", "error": null}`
	)
	type texts = map[string]string
	size, heap := mntr("12500000", "5"), envi("128MB")
	for name, c := range map[string]struct {
		words, admin texts
		used, limit  int64
	}{
		"whitelisted":            {texts{"mntr": size, "envi": heap}, nil, used, limit},
		"Prometheus provider":    {texts{"mntr": mntr("1.25E7", "5.0"), "envi": heap}, nil, used, limit},
		"Windows line endings":   {texts{"mntr": mntr("12500000\r", "5\r"), "envi": envi("128MB\r")}, nil, used, limit},
		"default whitelist":      {nil, nil, unknown, unknown},
		"admin server":           {nil, texts{"monitor": monitor, "environment": environment}, used, limit},
		"admin server not ready": {nil, texts{"monitor": `{"error": "This ZooKeeper instance is not currently serving requests"}`}, unknown, unknown},
		"admin server, no heap":  {nil, texts{"monitor": monitor, "environment": `{"os.name": "Linux"}`}, used, unknown},
		"only mntr":              {texts{"mntr": size}, nil, used, unknown},
		"only envi":              {texts{"envi": heap}, nil, unknown, unknown},
		"no heap in 3.4":         {texts{"mntr": size, "envi": "Environment:\nzookeeper.version=3.4.14\n"}, nil, used, unknown},
		"heap without a maximum": {texts{"mntr": size, "envi": envi("8796093022207MB")}, nil, used, unknown},
		"heap without a unit":    {texts{"mntr": size, "envi": envi("134217728")}, nil, used, unknown},
		"heap in another unit":   {texts{"mntr": size, "envi": envi("1GB")}, nil, used, unknown},
		"heap of zero":           {texts{"mntr": size, "envi": envi("0MB")}, nil, used, unknown},
		"heap not available":     {texts{"mntr": size, "envi": envi("<NA>")}, nil, used, unknown},
		"no data size":           {texts{"mntr": "zk_znode_count\t5\n", "envi": heap}, nil, unknown, unknown},
		"no znode count":         {texts{"mntr": "zk_approximate_data_size\t44\n", "envi": heap}, nil, unknown, unknown},
		"negative data size":     {texts{"mntr": mntr("-1744", "5"), "envi": heap}, nil, unknown, unknown},
		"data size NaN":          {texts{"mntr": mntr("NaN", "5"), "envi": heap}, nil, unknown, unknown},
		"no leader":              {texts{"mntr": "This ZooKeeper instance is not currently serving requests\n", "envi": heap}, nil, unknown, unknown},
		"connection closed":      {texts{"mntr": "", "envi": ""}, nil, unknown, unknown},
	} {
		t.Run(name, func(t *testing.T) {
			space, err := fakeStore(t, c.admin, fakeServer(t, c.words)).Space(t.Context())
			if (err != nil) != (c.used == unknown) || space.Used != c.used || space.Limit != c.limit || space.Unlimited {
				t.Errorf("%+v, %v; want %d of %d", space, err, c.used, c.limit)
			}
			if err == nil && (space.Unknown != "") != (c.limit == unknown) {
				t.Errorf("the reason for an unknown limit is %q", space.Unknown)
			}
		})
	}
}

func TestSpaceOfSeveralServers(t *testing.T) {
	t.Parallel()
	server := func(heap string) string {
		return fakeServer(t, map[string]string{"mntr": mntr("44", "5"), "envi": envi(heap)})
	}
	if space, err := fakeStore(t, nil, server("512MB"), server("128MB")).Space(t.Context()); err != nil || space.Limit != 96<<20 {
		t.Errorf("different heaps: %+v, %v", space, err)
	}
	if space, err := fakeStore(t, nil, fakeServer(t, nil), server("128MB")).Space(t.Context()); err != nil || space.Used == 0 || space.Limit != 0 {
		t.Errorf("one server reports nothing: %+v, %v", space, err)
	}
}
