// Package zookeepertest enables TLS and password authentication on ZooKeeper servers that
// tests deploy.
package zookeepertest

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// TLS returns a driver whose servers use TLS for client connections and require a client
// certificate from the same CA.
func TLS(d driver.Driver, files drivertest.Certificates) driver.Driver {
	provision := func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		var pair []byte
		for _, file := range []string{files.Key, files.Certificate} {
			content, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			pair = append(pair, content...)
		}
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			n := &nodes[i]
			n.Files["pair.pem"] = string(pair)
			secure := strings.NewReplacer("clientPort=", "secureClientPort=", "clientPortAddress=", "secureClientPortAddress=")
			n.Files["zoo.cfg"] = secure.Replace(n.Files["zoo.cfg"]) + strings.Join([]string{
				"serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
				"ssl.keyStore.location=" + filepath.Join(places[i].Dir, "pair.pem"),
				"ssl.trustStore.location=" + files.CA,
				"ssl.clientAuth=need",
			}, "\n") + "\n"
			n.Ready = driver.Probe{Address: n.Endpoint}
		}
		return nodes, err
	}
	return drivertest.Provisioned{Driver: d, By: provision}
}

// RequirePassword creates /benchctl, the default key prefix, with an ACL for only one
// user. config is the client's TLS configuration, or nil without TLS.
func RequirePassword(t testing.TB, servers []string, config *tls.Config, user, password string) {
	t.Helper()
	dial := net.DialTimeout
	if config != nil {
		dial = func(network, address string, within time.Duration) (net.Conn, error) {
			return tls.DialWithDialer(&net.Dialer{Timeout: 10 * within}, network, address, config) // the library's timeout is too short for TLS
		}
	}
	admin, _, err := zk.Connect(servers, 10*time.Second, zk.WithDialer(dial), zk.WithLogger(log.New(io.Discard, "", 0)))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	for deadline := time.Now().Add(time.Minute); ; {
		_, err := admin.Create("/benchctl", nil, 0, zk.DigestACL(zk.PermAll, user, password))
		if err == nil || errors.Is(err, zk.ErrNodeExists) { // an earlier attempt succeeded, but its response was lost
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}
