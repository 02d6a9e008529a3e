package clitest

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// Subject is a store under fault injection. It is configured to detect failures quickly,
// and can be observed without benchctl.
type Subject struct {
	Driver  driver.Driver
	Options map[string]string
	Node    string                                    // the name of the store's nodes in the result of [Processes]
	Leads   func(dir string, arguments []string) bool // reports whether the node with this directory and command line is the leader
}

// Name returns the name of the store.
func (s Subject) Name() string { return s.Driver.Info().Name }

// Flags converts driver options to command-line flags.
func (s Subject) Flags(options map[string]string) []string {
	var flags []string
	for key, value := range options {
		flags = append(flags, "--option", s.Name()+"."+key+"="+value)
	}
	return flags
}

// EtcdSubject is etcd with a short election timeout.
var EtcdSubject = Subject{
	Driver:  etcd.Driver(),
	Options: map[string]string{"election": "500ms"},
	Node:    "benchctl-plugin-etcd server",
	Leads: func(_ string, arguments []string) bool {
		url := arguments[slices.Index(arguments, "--listen-client-urls")+1]
		response, err := http.Get(url + "/metrics")
		if err != nil {
			return false
		}
		defer response.Body.Close()
		page, _ := io.ReadAll(response.Body)
		return bytes.Contains(page, []byte("\netcd_server_is_leader 1\n"))
	},
}

const (
	// QuickCompiler turns off the JVM's optimizing compiler, which a short test does not repay.
	QuickCompiler = "-XX:TieredStopAtLevel=1"
	// ForSeconds holds JVM flags that suit a process that lives for only seconds.
	ForSeconds = QuickCompiler + " -XX:+UseSerialGC"
)

// ZookeeperSubject is ZooKeeper with short ticks and a small heap.
var ZookeeperSubject = Subject{
	Driver:  zookeeper.Driver(),
	Options: map[string]string{"tick-time": "500ms", "session-timeout": "4s", "heap": "128m", "jvm-flags": ForSeconds},
	Node:    "java -Xms128m",
	Leads: func(dir string, arguments []string) bool {
		configuration, _ := os.ReadFile(filepath.Join(dir, arguments[len(arguments)-1]))
		_, rest, _ := strings.Cut(string(configuration), "\nclientPort=")
		port, _, _ := strings.Cut(rest, "\n")
		conn, err := net.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			return false
		}
		defer conn.Close()
		fmt.Fprint(conn, "srvr")
		answer, _ := io.ReadAll(conn)
		return strings.Contains(string(answer), "\nMode: leader\n")
	},
}

// Creating writes a workload that creates keys slowly enough to leave CPU for the store's
// elections.
func Creating(t *testing.T) string {
	t.Helper()
	return CreatingUntil(t, "for: $duration", "params: {duration: {default: 1s, help: how long}}")
}

// CreatingUntil is like [Creating], but takes a custom end condition and its parameters.
func CreatingUntil(t *testing.T, end, params string) string {
	t.Helper()
	load := filepath.Join(t.TempDir(), "load.yaml")
	err := os.WriteFile(load, []byte(`
name: load
version: 1
summary: Every thread creates keys
source: this test
`+params+`
keys: {space: thread}
values: {size: 10}
phases:
  - {name: warm-up, warmup: true, mix: {create: 1}, ops: 10}
  - {name: create, mix: {create: 1}, think: 20ms, `+end+`}
`), 0o600)
	testenv.Must(t, err)
	return load
}
