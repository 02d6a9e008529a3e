// Package testenv lets a test declare what it needs besides Go and a C compiler.
//
// A test with a requirement is skipped in two cases: under `go test -short`, which is the
// tier that `make test` runs, and on a machine that does not meet the requirement. The
// skipped test gets a test attribute. .ci/testrun uses that attribute to decide what to
// run in the next tier and what to tell the user.
package testenv

import (
	"errors"
	"os"
	"os/exec"
	"testing"
)

// Attr is the key of a test attribute. The attribute's value is the Requirement that
// caused the test to be skipped.
const Attr = "needs"

// Requirement names something that a test needs.
type Requirement string

// The requirements of tests. Remedy says how to meet each.
const (
	Root       Requirement = "root"
	Namespaces Requirement = "namespaces"
	FUSE       Requirement = "fuse"
	Seccomp    Requirement = "seccomp"
	ZooKeeper  Requirement = "zookeeper"
	JDK        Requirement = "jdk"
	Redis      Requirement = "redis"
	Memcached  Requirement = "memcached"
	Consul     Requirement = "consul"
	Kine       Requirement = "kine"
	PostgreSQL Requirement = "postgresql"
	Doozer     Requirement = "doozer"
	Etcd       Requirement = "etcd-server"
	Git        Requirement = "git"
	SSH        Requirement = "ssh"
	IPRoute    Requirement = "iproute2"
	Shells     Requirement = "shells"
	Busybox    Requirement = "busybox"
	Nginx      Requirement = "nginx"
	Chromium   Requirement = "chromium"
	Python     Requirement = "python"
	Adapters   Requirement = "adapters"
	DuckDB     Requirement = "duckdb"
	Pandoc     Requirement = "pandoc"
	SQLite     Requirement = "sqlite3"
	Kubernetes Requirement = "kubernetes"

	// Time is needed by tests that would make the short tier slow.
	Time Requirement = "time"
	// FullBuild is needed by the tests in a file with the constraint `//go:build !short`, which
	// .ci/testrun does not compile for the short tier.
	FullBuild Requirement = "full-build"
	// QuietMachine is needed by tests whose result depends on the machine's load.
	QuietMachine Requirement = "quiet"
	// NoRace is needed by tests that are too slow under the race detector.
	NoRace Requirement = "no-race"
	// Capability is needed by a conformance case for an optional interface. Such a case
	// does not apply to a driver without the interface, on any machine.
	Capability Requirement = "capability"
)

var remedies = map[Requirement]string{
	Root:       "run as root",
	Namespaces: "run as root, or allow user namespaces",
	FUSE:       "run as root, or allow user namespaces and /dev/fuse",
	Seccomp:    "use Linux 5.19 or later, outside a sandbox that forbids seccomp filters",
	ZooKeeper:  "apt-get install default-jre-headless zookeeper",
	JDK:        "apt-get install default-jdk-headless",
	Redis:      "apt-get install redis-server",
	Memcached:  "apt-get install memcached",
	Consul:     "put consul on PATH, from HashiCorp or conda-forge",
	Kine:       "put kine on PATH; .ci/install-kine builds it",
	PostgreSQL: "apt-get install postgresql",
	Doozer:     "put doozerd on PATH; no distribution packages it",
	Etcd:       "apt-get install etcd-server",
	Git:        "apt-get install git",
	SSH:        "apt-get install openssh-server",
	IPRoute:    "apt-get install iproute2",
	Shells:     "apt-get install tcsh fish",
	Busybox:    "apt-get install busybox-static",
	Nginx:      "apt-get install nginx-light",
	Chromium:   "apt-get install chromium",
	Python:     "apt-get install python3 python3-prometheus-client",
	Adapters:   "install the client libraries in docs/reference/adapters.md",
	DuckDB:     "put duckdb on PATH, from duckdb.org or conda-forge",
	Pandoc:     "apt-get install pandoc librsvg2-bin",
	SQLite:     "apt-get install sqlite3",
	Time:       "too slow for the short tier; needs nothing else",
	FullBuild:  "not compiled for the short tier; may have other requirements",
	Kubernetes: "run as root with the programs listed in .ci/kubernetes",

	QuietMachine: "runs last and alone; may have other requirements",
}

// Remedy says how to meet the requirement.
func (r Requirement) Remedy() string { return remedies[r] }

// Need skips the test under -short, or if `check` returns an error. The error explains why
// this machine does not meet the requirement.
func Need(t testing.TB, r Requirement, check func() error) {
	t.Helper()
	if testing.Short() {
		Skip(t, r, "not run with -short")
	}
	if err := check(); err != nil {
		Skip(t, r, err.Error())
	}
}

// Skip skips the test for a requirement that is not met.
func Skip(t testing.TB, r Requirement, why string) {
	t.Helper()
	t.Attr(Attr, string(r))
	t.Skipf("needs %s: %s", r, why)
}

// Slow leaves a test that takes more than about a second of CPU time to the full tier.
func Slow(t testing.TB) {
	t.Helper()
	Need(t, Time, func() error { return nil })
}

// NeedRoot is like [Need] for a test that requires root privileges.
func NeedRoot(t testing.TB) {
	t.Helper()
	Need(t, Root, func() error {
		if os.Geteuid() != 0 {
			return errors.New("the user is not root")
		}
		return nil
	})
}

// NeedFUSE is like [Need] for a test that mounts a FUSE filesystem in a private mount
// namespace.
func NeedFUSE(t testing.TB) {
	t.Helper()
	Need(t, FUSE, func() error {
		device, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
		if err != nil {
			return err
		}
		if err := device.Close(); err != nil || os.Geteuid() == 0 {
			return err
		}
		return exec.Command("unshare", "--user", "--map-root-user", "--mount", "true").Run()
	})
}

// NeedProgram is like [Need] for a test that requires an installed program. It returns the
// program's path.
func NeedProgram(t testing.TB, r Requirement, name string) (path string) {
	t.Helper()
	Need(t, r, func() (err error) {
		path, err = exec.LookPath(name)
		return err
	})
	return path
}

// NeedCluster is like [Need] for a test that requires the Kubernetes cluster of
// .ci/kubernetes. It returns the directory with the cluster's kubeconfig files.
func NeedCluster(t testing.TB) string {
	t.Helper()
	dir := os.Getenv("BENCHCTL_TEST_CLUSTER")
	Need(t, Kubernetes, func() error {
		if dir == "" {
			return errors.New("the test was not started by .ci/kubernetes")
		}
		return nil
	})
	return dir
}

// Server returns the requirement for a store whose server must be installed. It returns
// false for a store whose plugin bundles the server.
func Server(store string) (Requirement, bool) {
	switch r := Requirement(store); r {
	case ZooKeeper, Redis, Consul, Kine, Doozer:
		return r, true
	case "postgres":
		return PostgreSQL, true
	default:
		return "", false
	}
}

// WithoutRace skips a test under the race detector, which slows computation and bulk
// I/O tenfold. .ci/testrun then runs the test in a build without the detector.
func WithoutRace(t testing.TB) {
	t.Helper()
	if raceEnabled {
		Skip(t, NoRace, "too slow under the race detector")
	}
}
