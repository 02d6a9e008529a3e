package results_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// libraryImpact returns clients of which a share is served until they are back.
func libraryImpact(name string, back time.Duration, share float64, lost int) *targetcheck.LibraryImpact {
	l := &targetcheck.LibraryImpact{Name: name, Back: back, Requests: 300, Failed: int64(300 * (1 - share)), Members: 50, MembersLost: &lost}
	for at := -2 * time.Second; at < max(back+2*time.Second, 8*time.Second); at += 250 * time.Millisecond {
		served := targetcheck.ServedShare{At: at, Share: 1}
		if at >= 0 && at < back {
			served.Share = share
		}
		l.Served = append(l.Served, served)
	}
	return l
}

// sizeWithLibraries returns a sizing in which etcd is back first, but its library's clients are not. Only the
// first two stores have a library.
func sizeWithLibraries(t *testing.T, count int, change func(etcd []targetcheck.Outage)) *concluded.Comparison {
	const ms = time.Millisecond
	stores := []failingStore{{crash: 1400 * ms, silence: 1000 * ms}, {crash: 800 * ms, silence: 10700 * ms}, {crash: 2700 * ms, silence: 3000 * ms}, {crash: 5000 * ms, silence: 7000 * ms}}
	c := sizeFailing(t, stores[:count], 1, "outage<20s")
	s := c.Verdict.Sizing
	stuck := libraryImpact("clientv3 3.7.4", 16*time.Second, 0.667, 41)
	stuck.AtLeast = true
	stuck.Served = slices.DeleteFunc(stuck.Served, func(s targetcheck.ServedShare) bool { return s.At >= stuck.Back })
	stuck.Remedy = "DialKeepAliveTime 10s and DialKeepAliveTimeout 1s"
	stuck.RemedyOption = "etcd.keep-alive=10s"
	libraries := [][2]*targetcheck.LibraryImpact{
		{libraryImpact(stuck.Name, 6100*ms, 0.9, 0), stuck},
		{libraryImpact("Java client", 1800*ms, 0, 0), libraryImpact("Java client", 16400*ms, 0, 0)},
		{},
		{},
	}
	for i, candidate := range s.Candidates {
		candidate.Store = []string{"etcd", "zookeeper", "consul", "nats"}[i]
		for j := range candidate.Outages {
			o := &candidate.Outages[j]
			o.Library = libraries[i][j]
			o.PacketsDropped = true
			o.SessionTimeout = 10 * time.Second
			o.Clients.Members = 50
			o.Clients.MembersLost = new(0)
		}
	}
	s.Candidates[0].Outages[1].Remedied = libraryImpact(stuck.Name, 6200*ms, 0.667, 0)
	change(s.Candidates[0].Outages)
	c.Verdict = verdict.OfSizing(s, 0)
	c.Verdict.Experiment = 1
	testenv.Must(t, c.Workloads[0].JudgeSizings(func(int64) (*verdict.Verdict, error) { return c.Verdict, nil }))
	return c
}

func TestTheAnswerHasTheWorkloadsOwnRequests(t *testing.T) {
	c := sizeWithLibraries(t, 2, func(etcd []targetcheck.Outage) {
		etcd[0].Clients.Back = 43 * time.Second
		etcd[0].Clients.AtLeast = true
	})
	s := c.Verdict.Sizing
	var backs []string
	for _, row := range tables.Failovers(s, s.Candidates, false)[0].Rows {
		if strings.Contains(row[0], "workload") {
			backs = append(backs, row[2])
		}
	}
	if len(backs) != 4 || backs[0] != "> 43.0 s" {
		t.Errorf("the workload is back in %q, want a time for each store and failure, and > 43.0 s first", backs)
	}
}

func TestTheAnswerLeadsWithTheLibrarysClients(t *testing.T) {
	unchanged := func([]targetcheck.Outage) {}
	tuned := func(etcd []targetcheck.Outage) {
		for i := range etcd {
			etcd[i].Library = libraryImpact("clientv3 3.7.4", 12*time.Second, 0.667, 0)
			etcd[i].Remedied = nil
			etcd[i].Library.Settings = "keep-alive pings every 10s"
		}
	}
	older := func(etcd []targetcheck.Outage) {
		for i := range etcd {
			etcd[i].Library = nil
			etcd[i].Remedied = nil
			etcd[i].SessionTimeout = 5 * time.Second
		}
	}
	stuck := []string{"default clients", "clientv3 3.7.4", "41 of 50", "DialKeepAliveTime", "6.2 s", "1.0 s", "with keep-alive", "measured once"}
	for name, c := range map[string]struct {
		stores int
		change func([]targetcheck.Outage)
		says   []string // in the terminal and on the slide
		omits  string
	}{
		"one store":    {1, unchanged, stuck, "--option"},
		"two stores":   {2, unchanged, stuck, "They differ"},
		"four stores":  {4, unchanged, stuck, "recovers first"},
		"tuned":        {2, tuned, []string{"library clients", "with keep-alive pings every 10s"}, "default"},
		"older plugin": {2, older, []string{"benchctl's clients, which move", "etcd 5 s and ZooKeeper 10 s"}, "recovers first"},
	} {
		t.Run(name, func(t *testing.T) {
			compared := sizeWithLibraries(t, c.stores, c.change)
			var printed bytes.Buffer
			testenv.Must(t, page.OnePager{Comparison: compared}.WriteText(&printed))
			f := drawSlidesOf(t, compared.Workloads[0], plot.OfSizing()[2:])[0]
			slide := slices.Concat([]string{f.Title, f.Subtitle}, f.Notes, f.SlideFooter)
			for _, p := range f.Panels {
				slide = append(slide, p.Title+": "+p.Marks[1].(chart.Points).Key[1])
				slide = append(slide, p.Findings...)
			}
			for _, text := range []string{printed.String(), strings.Join(slide, " ")} {
				expectFacts(t, []string{text}, c.says...)
				if strings.Contains(text, c.omits) {
					t.Errorf("%q is in:\n%s", c.omits, text)
				}
			}
			if slices.Equal(c.says, stuck) {
				expectFacts(t, []string{printed.String()}, "> 16.0 s")
				expectFacts(t, slide, "etcd: silence, not within 16 s")
			}
			if name == "tuned" {
				brief := plot.OfSizing()[2:]
				brief[0].Options.Brief = true
				expectFacts(t, []string{drawSlidesOf(t, compared.Workloads[0], brief)[0].Subtitle}, c.says...)
			}
			for line := range strings.Lines(printed.String()) {
				if strings.HasPrefix(line, "─") && utf8.RuneCountInString(strings.TrimSpace(line)) > 80 {
					t.Errorf("a table is wider than 80 columns:\n%s", &printed)
				}
			}
		})
	}
}

func TestTheFailoverSlideReachesTheTimeOfItsLabel(t *testing.T) {
	compared := sizeWithLibraries(t, 1, func(etcd []targetcheck.Outage) { etcd[1].Library.Back = 21 * time.Second })
	f := drawSlidesOf(t, compared.Workloads[0], plot.OfSizing()[2:])[0]
	expectFacts(t, []string{f.Title}, "etcd's clients need keep-alive")
	etcd := f.Panels[0]
	expectFacts(t, etcd.Marks[1].(chart.Points).Key, "silence, not within 21 s")
	markers := etcd.Marks[1].(chart.Points).Series[1]
	if len(markers) != 1 || markers[0].X != 21 || markers[0].Y != 0.667 || etcd.X.High < 21 {
		t.Errorf("the markers are %+v, on an axis up to %v", markers, etcd.X.High)
	}
}

func TestEachAdapterHasARow(t *testing.T) {
	tuned := libraryImpact("etcd3 1.1.2", 4*time.Second, 0.5, 0)
	tuned.Settings = "pings every 3s"
	compared := sizeWithLibraries(t, 2, func(etcd []targetcheck.Outage) {
		for i := range etcd {
			etcd[i].Library.Adapters = []targetcheck.AdapterImpact{
				{Adapter: "etcd3", Library: libraryImpact(tuned.Name, 9*time.Second, 0.5, 7)},
				{Adapter: "/own/etcd3", Library: tuned},
				{Adapter: "/own/an-adapter-with-a-long-name.py", Error: "it exited\nwith status 3"},
				{Adapter: "/own/etcd3-keepalive.js", Library: tuned},
			}
		}
	})
	var printed bytes.Buffer
	testenv.Must(t, page.OnePager{Comparison: compared}.WriteText(&printed))
	facts := []string{"etcd3 #1", "9.0 s", "etcd3 #2 (etcd3 1.1.2 with pings every 3s)", "4.0 s", "not measured: it exited with status 3"}
	facts = append(facts, "etcd3-keepalive (etcd3 1.1.2")
	expectFacts(t, []string{printed.String()}, facts...)
	for line := range strings.Lines(printed.String()) {
		if strings.HasPrefix(line, "─") && utf8.RuneCountInString(strings.TrimSpace(line)) > 80 {
			t.Errorf("a table is wider than 80 columns:\n%s", &printed)
		}
	}
	drawSlidesOf(t, compared.Workloads[0], plot.OfSizing()[2:])
	brief := plot.OfSizing()[2:]
	brief[0].Options.Brief = true
	f := drawSlidesOf(t, compared.Workloads[0], brief)[0]
	labels := slices.Concat(f.Panels[0].Marks[0].(chart.Bars).Texts...)
	expectFacts(t, slices.Concat(labels, f.Notes, f.Conditions), facts...)
	if strings.Contains(strings.Join(labels, " "), "status 3") {
		t.Errorf("an error stands in place of a bar: %q", labels)
	}
	expectFacts(t, []string{f.Title}, "etcd's Go clients need keep-alive")
}

func TestClientsThatWereFailingBeforeTheFaultAreNotMeasured(t *testing.T) {
	const cause = "they were failing already"
	own := func(o *targetcheck.Outage) {
		o.Library = nil
		o.Remedied = nil
		o.LibraryError = cause
	}
	for name, c := range map[string]struct {
		stores int
		change func(*targetcheck.Outage)
		stays  string
	}{
		"one store":  {1, own, "1.4 s"},
		"two stores": {2, own, "16.4 s"},
		"with an adapter": {1, func(o *targetcheck.Outage) {
			own(o)
			o.Adapters = &[]targetcheck.AdapterImpact{{Adapter: "etcd3", Library: libraryImpact("etcd3 1.1.2", 9*time.Second, 0.5, 7)}}
		}, "9.0 s"},
		"only the remedy": {1, func(o *targetcheck.Outage) {
			o.Remedied = nil
			o.RemedyError = cause
		}, "6.1 s"},
	} {
		t.Run(name, func(t *testing.T) {
			compared := sizeWithLibraries(t, c.stores, func(etcd []targetcheck.Outage) {
				for i := range etcd {
					c.change(&etcd[i])
				}
			})
			var printed bytes.Buffer
			testenv.Must(t, page.OnePager{Comparison: compared}.WriteText(&printed))
			expectFacts(t, []string{printed.String()}, "not measured: "+cause, c.stays)
			for _, brief := range []bool{false, true} {
				slides := plot.OfSizing()[2:]
				slides[0].Options.Brief = brief
				f := drawSlidesOf(t, compared.Workloads[0], slides)[0]
				texts := slices.Concat(f.Notes, f.SlideFooter)
				if brief {
					texts = slices.Concat(texts, slices.Concat(f.Panels[0].Marks[0].(chart.Bars).Texts...))
				}
				expectFacts(t, texts, "not measured: "+cause)
				if strings.Contains(f.Title, "first") {
					t.Errorf("the title ranks the stores: %s", f.Title)
				}
			}
		})
	}
}
