package nextcommand

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Bisection holds the settings of a regressed result. Settings that have their default are empty.
type Bisection struct {
	Workload      string // name@version; empty if the workload is not built in
	Store, Metric string
	Good, Bad     Server

	Nodes, Threads        int
	Params, Options, Env  map[string]string
	Paired                bool
	Dimensions            map[string]string // by key
	Verify, DataDir       string
	Hosts                 []string
	Timeout, ReadyTimeout time.Duration
}

// Server is what a run records about the source of its server.
type Server struct {
	Version string // as the server reports it, such as "etcd 3.5.16"
	Commit  string // the run's label `commit`
}

// Command returns the command line that bisects the regression. Words in capitals stand for the
// values that are not known.
func (b Bisection) Command() string {
	words := []string{"benchctl", "bisect", escape.Shell(cmp.Or(b.Workload, "WORKLOAD_FILE"))}
	add := func(flag, value string) {
		if value != "" {
			words = append(words, "--"+flag, escape.Shell(value))
		}
	}
	add("store", b.Store)
	add("metric", b.Metric)
	add("nodes", strconv.Itoa(b.Nodes))
	add("threads", strconv.Itoa(b.Threads))
	if b.Paired {
		words = append(words, Paired)
	}
	for _, name := range slices.Sorted(maps.Keys(b.Params)) {
		if name == "faults" {
			add("fault", b.Params[name])
		} else {
			add("param", name+"="+b.Params[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(b.Options)) {
		add("option", b.Store+"."+name+"="+strings.ReplaceAll(b.Options[name], ",", `\,`))
	}
	for _, name := range slices.Sorted(maps.Keys(b.Env)) {
		if strings.Contains(b.Env[name], secret.Mask) {
			add("env", name) // passes on the variable's current value
		} else {
			add("env", name+"="+b.Env[name])
		}
	}
	for _, d := range dimension.All {
		if value := b.Dimensions[d.Key]; value != d.Default {
			add(d.Key, value)
		}
	}
	add("verify", b.Verify)
	add("data-dir", b.DataDir)
	add("hosts", strings.Join(b.Hosts, ","))
	if b.Timeout > 0 {
		add("timeout", b.Timeout.String())
	}
	if b.ReadyTimeout > 0 {
		add("ready-timeout", b.ReadyTimeout.String())
	}
	good, bad := b.revisions()
	add("good", cmp.Or(good, "GOOD_REVISION"))
	add("bad", cmp.Or(bad, "BAD_REVISION"))
	return strings.Join(append(words, "--repo REPOSITORY --build 'BUILD_COMMAND' --binary BUILT_FILE"), " ")
}

// revisions returns the git revisions of the servers, as far as they are known. A commit or version
// that both servers share identifies neither.
func (b Bisection) revisions() (good, bad string) {
	if b.Good.Commit != b.Bad.Commit {
		good, bad = b.Good.Commit, b.Bad.Commit
	}
	if goodTag, badTag := b.tag(b.Good), b.tag(b.Bad); goodTag != badTag {
		good, bad = cmp.Or(good, goodTag), cmp.Or(bad, badTag)
	}
	return good, bad
}

// release matches a product's name and a released version. A development build reports the next or
// the last pre-release, such as 3.7.0-alpha.0, whose tag is another commit.
var release = regexp.MustCompile(`^\S+ v?(\d+\.\d+\.\d+)(?: |$)`)

// tag returns the tag of the server's release, or "" if the server is not a release.
func (b Bisection) tag(s Server) string {
	m := release.FindStringSubmatch(s.Version)
	switch {
	case m == nil:
		return ""
	case b.Store == "redis": // the tags of Redis and Valkey have no prefix
		return m[1]
	}
	return "v" + m[1]
}
