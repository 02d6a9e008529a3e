package driver_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// This store needs several steps to deploy. Each node keeps its data in a helper database,
// the first node starts before the others, and the others join it at the end.
type joined struct{ smallest }

func (joined) Ports(context.Context, driver.Setup) (int, error) { return 2, nil }

func (joined) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	var nodes []driver.Node
	for i, place := range places {
		api, db := place.Address(0), place.Address(1)
		n := driver.Node{
			Name: driver.NodeName(i), Endpoint: api,
			Command: []string{"joined-server", "--config", "server.conf"},
			Files:   map[string]string{"server.conf": "listen=" + api + "\npassword=" + setup.Secret + "\n"},
			Ready:   driver.Probe{Address: "http://" + api + "/ready"},
			Leads:   driver.Probe{Address: "http://" + api + "/status", Field: "raft.leader", Expect: "true"},
			Helpers: []driver.Process{{
				Name: "db", Command: []string{"joined-db", "--listen", db}, Ready: driver.Probe{Address: "grpc://" + db},
			}},
		}
		if i > 0 {
			n.After = []string{driver.NodeName(0)}
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// Initiate joins the other nodes to the first.
func (joined) Initiate(ctx context.Context, setup driver.Setup, _ []driver.Place) error {
	for _, other := range setup.Endpoints[1:] {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+setup.Endpoints[0]+"/join", strings.NewReader(other))
		if err != nil {
			return err
		}
		request.SetBasicAuth("admin", setup.Secret)
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		answer.Body.Close()
		if answer.StatusCode != http.StatusOK {
			return errors.New("join " + other + ": " + answer.Status)
		}
	}
	return nil
}

func ExampleProvisioner() {
	places := []driver.Place{{Dir: "/data/node-1", Ports: []int{20001, 20002}}, {Dir: "/data/node-2", Ports: []int{20003, 20004}}}
	nodes, err := joined{}.Provision(context.Background(), driver.Setup{Nodes: 2, Secret: "SECRET"}, places)
	for _, n := range nodes {
		fmt.Println(n.Name, "at", n.Endpoint, "after", n.After, "with", n.Helpers[0].Name, "which serves once", n.Helpers[0].Ready.Address, "is healthy")
	}
	fmt.Println(err)
	// Output:
	// node-1 at 127.0.0.1:20001 after [] with db which serves once grpc://127.0.0.1:20002 is healthy
	// node-2 at 127.0.0.1:20003 after [node-1] with db which serves once grpc://127.0.0.1:20004 is healthy
	// <nil>
}

func ExampleInitiator() {
	first := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		fmt.Println(r.Method, r.URL.Path, "by", user, password)
	}))
	defer first.Close()
	endpoints := []string{first.Listener.(*net.TCPListener).Addr().String(), "127.0.0.1:20003", "127.0.0.1:20005"}
	err := joined{}.Initiate(context.Background(), driver.Setup{Nodes: 3, Endpoints: endpoints, Secret: "SECRET"}, nil)
	fmt.Println(err)
	// Output:
	// POST /join by admin SECRET
	// POST /join by admin SECRET
	// <nil>
}

// An option's default can depend on the number of nodes.
func ExampleOptionsOn() {
	options := []driver.Option{{Name: "wait", Type: driver.Int, Default: "0", Defaults: map[int]string{3: "1", 5: "2"}}}
	for _, nodes := range []int{1, 3, 4, 7} {
		filled, err := driver.FillOptions("joined", driver.OptionsOn(nodes, options), nil)
		fmt.Println(nodes, filled["wait"], err)
	}
	// Output:
	// 1 0 <nil>
	// 3 1 <nil>
	// 4 1 <nil>
	// 7 2 <nil>
}
