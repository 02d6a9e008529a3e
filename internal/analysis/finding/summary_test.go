package finding

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

func TestTitleFollowsTheClaimAndNotItsWords(t *testing.T) {
	for name, c := range map[string]struct {
		leader  string
		outcome Outcome
		opens   string
	}{
		"decided":               {"a", Differs, "a is 2.0×"},
		"undecided":             {"a", Inconclusive, "Throughput: too"},
		"name sounds undecided": {"yet to decide", Differs, "yet to decide is 2.0×"},
		"name is a common word": {"on", Differs, "on is 2.0×"},
	} {
		rival := Rival{Side: 1, Ratio: Ratio{Value: 2, Low: 1.5, High: 2.5, Outcome: c.outcome}}
		s := Summary{Metric: metric.Of("throughput"), Sides: []string{c.leader, "b"}, Claim: Results{Cases: []Case{{Rivals: []Rival{rival}}}}}
		if got := s.Title(s.Headline()); !strings.HasPrefix(got, c.opens) {
			t.Errorf("%s: the title is %q, want %q at its start", name, got, c.opens)
		}
	}
}

// ledBy returns a case of two sides. A lead of 1 is undecided.
func ledBy(name string, leader int, lead float64) Case {
	ratio := Ratio{Value: lead, Low: lead / 1.02, High: lead * 1.02, Outcome: Differs}
	if lead == 1 {
		ratio.Outcome = Inconclusive
	}
	return Case{Name: name, Leader: leader, Rivals: []Rival{{Side: 1 - leader, Ratio: ratio}}}
}

// setupOf returns a setup of the stores etcd and zookeeper.
func setupOf(threads string, cases ...Case) Setup {
	stores := []string{"etcd", "zookeeper"}
	s := Setup{Size: Position{Nodes: "3", Threads: threads}}
	for _, c := range cases {
		pair := Pair{Ahead: stores[c.Leader], Behind: stores[1-c.Leader], Ratio: c.Rivals[0].Ratio}
		s.Results = append(s.Results, SetupResult{Name: c.Name, Case: &c, Pairs: []Pair{pair}, Estimates: []stats.Estimate{{N: 3}, {N: 3}}})
	}
	return s
}

func TestTheFirstSentenceAboutVersions(t *testing.T) {
	const older, newer = 0, 1
	for want, cases := range map[string][]Case{
		"etcd 3.10.4 reads 15 % faster than 3.4.23, and writes 7 % slower.":                {ledBy(Writes, older, 1.075), ledBy(Reads, newer, 1.15)},
		"etcd 3.10.4 writes 50 % slower than 3.4.23, and reads 20 % slower.":               {ledBy(Writes, older, 2), ledBy(Reads, older, 1.25)},
		"etcd 3.10.4 reads 15 % faster than 3.4.23, and shows no clear change for writes.": {ledBy(Writes, older, 1), ledBy(Reads, newer, 1.15)},
		"etcd 3.10.4 is 30 % faster than 3.4.23.":                                          {ledBy("set", newer, 1.3)},
		"Too much noise to decide between etcd 3.4.23 and etcd 3.10.4.":                    {ledBy("set", newer, 1)},
	} {
		s := Summary{Metric: metric.Of("throughput"), Sides: []string{"etcd 3.4.23", "etcd 3.10.4"}, Versions: []string{"3.4.23", "3.10.4"}, Claim: Results{Cases: cases}}
		got := s.Sentences()[0]
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestTheFirstSentenceClaimsNoMoreThanAllSetupsShow(t *testing.T) {
	const etcd, zookeeper = 0, 1
	both := func(leader int, lead float64) []Case {
		return []Case{ledBy(Writes, leader, lead), ledBy(Reads, leader, lead)}
	}
	opposed := []Case{ledBy(Writes, etcd, 2), ledBy(Reads, zookeeper, 3)}
	const lead = "ZooKeeper writes and reads 2.00× as fast as etcd."
	const depends = "The lead depends on the setup."
	for name, c := range map[string]struct {
		main, oneThread, shared []Case
		want                    string
	}{
		"everywhere":                     {both(zookeeper, 2), both(zookeeper, 3), both(zookeeper, 2), lead},
		"reversed with one thread":       {both(zookeeper, 2), both(etcd, 2), both(zookeeper, 2), depends},
		"reversed on shared connections": {both(zookeeper, 2), both(zookeeper, 2), both(etcd, 2), depends},
		"smaller on shared connections":  {both(zookeeper, 2), both(zookeeper, 2), both(zookeeper, 1.1), "With separate connections, " + lead},
		"gone on shared connections":     {both(zookeeper, 2), both(zookeeper, 2), both(etcd, 1), "With separate connections, " + lead},
		"only with one thread":           {both(etcd, 1), both(zookeeper, 2), both(etcd, 1), "ZooKeeper has a clear lead only in some setups."},
		"nowhere":                        {both(etcd, 1), both(etcd, 1), both(etcd, 1), "There is no clear lead between etcd and ZooKeeper."},
		"by operation":                   {opposed, opposed, opposed, "For writes, etcd is 2.00× as fast as ZooKeeper; for reads, ZooKeeper is 3.00× as fast as etcd."},
	} {
		shared := setupOf("64", c.shared...)
		shared.Connections = 3
		shared.Settings = "with 3 shared connections"
		claim := Setups{Stores: []string{"etcd", "zookeeper"}, All: []Setup{setupOf("64", c.main...), setupOf("1", c.oneThread...), shared}, Sharing: &Sharing{Setup: shared}}
		s := Summary{Metric: metric.Of("throughput"), Sides: labels(claim.Stores), Claim: claim}
		got := s.Sentences()
		if got[0] != c.want || !strings.Contains(got[1], "3 nodes with 64 threads") {
			t.Errorf("%s: got %q, want %q and then the setup", name, got, c.want)
		}
	}
}
