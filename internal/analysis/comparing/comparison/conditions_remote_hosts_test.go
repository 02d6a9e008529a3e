package comparison_test

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// remoteRun is a run of a nightly job on rented machines.
type remoteRun struct {
	*comparisontest.Record
	load, node record.Host
}

// remoteNights returns 24 nights with the hosts that earlier releases archived. The last four are
// those of this release, and have a change.
func remoteNights(t *testing.T, change func(*remoteRun)) comparison.Measured {
	hosts := map[int64][]record.Host{}
	plant := func(night int, r *comparisontest.Record) {
		r.Machine = "Laptop"
		r.Folder = "xfs"
		r.Hosts = []string{"ssh:load"}
		run := remoteRun{
			Record: r,
			load:   record.Host{Process: "client", Host: "ssh:load", Environment: record.Environment{CPU: "Loader", Cores: 8}},
			node:   record.Host{Process: "node-1", Host: "ssh:n1", Environment: record.Environment{CPU: "Rented", Cores: 4}},
		}
		run.load.RoundTrips = map[string]time.Duration{"node-1": 250 * time.Microsecond}
		if night >= 20 {
			run.load.Environment.HostID = "10.0.0.9"
			run.node.Environment.HostID = "10.0.0.1"
			change(&run)
		}
		hosts[r.Run] = []record.Host{run.load, run.node}
	}
	m := comparisontest.Measured(t, comparisontest.Nightly{Nights: 24, Repeats: 3, Plant: plant}.Records())
	m.RemoteHosts = hosts
	return m
}

func TestTheControllerIsNotTheTestBed(t *testing.T) {
	const pass, regression, notJudged = verdict.Pass, verdict.Regression, verdict.NotJudged
	busy := func(host string) func(*remoteRun) {
		return func(r *remoteRun) {
			r.WarningDetails = []record.Warning{warning.BackgroundLoad.New(warning.Fraction(0.9), warning.String("host", host))}
			r.Warnings = warning.Texts(r.WarningDetails)
		}
	}
	otherLaptop := func(r *remoteRun) { r.Machine = "Laptop 2" }
	slower := func(r *remoteRun) { comparisontest.SlowTail(r.Record, 1.6) }
	resized := func(r *remoteRun) { r.node.Environment.Cores = 2 }
	limited := func(r *remoteRun) { r.load.Environment.CPULimit = 1 }
	patched := func(r *remoteRun) { r.node.Environment.Kernel = "7" }
	localLoad := func(r *remoteRun) { r.load.Host = "local" }
	type changes = []func(*remoteRun)
	for name, c := range map[string]struct {
		changes changes
		series  int
		gate    verdict.Status
	}{
		"an upgrade":                 {nil, 1, pass},
		"slower after an upgrade":    {changes{slower}, 1, regression},
		"another laptop":             {changes{otherLaptop}, 1, pass},
		"slower from another laptop": {changes{otherLaptop, slower}, 1, regression},
		"slower on a resized host":   {changes{resized, slower}, 2, notJudged},
		"a limit on the load's pod":  {changes{limited}, 2, notJudged},
		"a new kernel":               {changes{patched}, 2, pass},
		"a busy laptop":              {changes{busy("")}, 1, pass},
		"a busy laptop with load":    {changes{busy(""), localLoad}, 1, notJudged},
		"a busy host":                {changes{busy("ssh:n1")}, 1, notJudged},
	} {
		t.Run(name, func(t *testing.T) {
			m := remoteNights(t, func(r *remoteRun) {
				for _, change := range c.changes {
					change(r)
				}
			})
			if v := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%").Verdict; v.Status != c.gate {
				t.Errorf("the gate says %s, want %s: %s", v.Status, c.gate, v.Headline)
			}
			compared, err := reader.Of(m)
			if err != nil {
				t.Fatal(err)
			}
			w := compared.Workloads[0]
			if len(w.Series) != c.series || len(compared.Machines) != c.series {
				t.Errorf("%d series on %q, want %d", len(w.Series), compared.Machines, c.series)
			}
			for _, text := range append(compared.Machines, w.RemoteMachines()) {
				for fact, want := range map[string]bool{"Rented": true, "Loader": true, "1.00 ms": true, "250 µs": true, "Laptop": false} {
					if strings.Contains(text, fact) != want {
						t.Errorf("%q in %q: want %v", fact, text, want)
					}
				}
			}
		})
	}
}
