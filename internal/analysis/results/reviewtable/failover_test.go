package reviewtable

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
)

func silentFor(name string, outage, timeout time.Duration) finding.FailingStore {
	wait := finding.Wait{Time: outage}
	r := finding.Recovery{Store: wait, Library: &finding.Library{Back: wait}}
	return finding.FailingStore{Name: name, Label: name, Detection: timeout, Crash: new(r), Silence: new(r)}
}

func failureRows(f finding.LeaderFailures, silence bool, columns int) []scorecard.Row {
	b := reviewBuilder{Review: &concluded.Review{}}
	b.Columns = make([]scorecard.Column, columns)
	sized := map[string]int{}
	for column, name := range []string{"alpha", "beta", "gamma"}[:columns] {
		sized[name] = column
	}
	b.addFailure(f, silence, f.Comparable(silence), sized)
	return b.Rows
}

func TestAFailureRowIsMarkedOnlyIfAllColumnsAreComparable(t *testing.T) {
	for name, c := range map[string]struct {
		columns int
		change  func(*finding.FailingStore)
		marked  bool
	}{
		"comparable":            {2, func(*finding.FailingStore) {}, true},
		"a store has no result": {3, func(*finding.FailingStore) {}, false},
		"only one leader froze": {2, func(s *finding.FailingStore) { s.Silence.Frozen = true }, false},
		"a busy machine":        {2, func(s *finding.FailingStore) { s.Disturbed = true }, false},
	} {
		f := finding.LeaderFailures{Stores: []finding.FailingStore{silentFor("alpha", time.Second, 0), silentFor("beta", 11*time.Second, 0)}}
		c.change(&f.Stores[1])
		for _, row := range failureRows(f, true, c.columns)[:2] {
			if slices.ContainsFunc(row.Cells, func(cell scorecard.Cell) bool { return cell.Best }) != c.marked {
				t.Errorf("%s: %+v", name, row)
			}
		}
	}
}

func TestOnlyASilenceShowsTheDeclaredTimeout(t *testing.T) {
	f := finding.LeaderFailures{Stores: []finding.FailingStore{silentFor("alpha", time.Second, 0), silentFor("beta", 11*time.Second, 10*time.Second)}}
	for silence, want := range map[bool]string{false: "11.0 s", true: "11.0 s (10 s timeout)"} {
		cells := failureRows(f, silence, 2)[0].Cells
		if cells[0].Text != "1.0 s" || cells[1].Text != want {
			t.Errorf("the cells are %+v, want 1.0 s and %s", cells, want)
		}
	}
}

func TestAnUnmeasuredRepeatLeavesAnAdapterWithoutFigures(t *testing.T) {
	good := &finding.Library{Adapter: "kazoo", Back: finding.Wait{Time: time.Second}, Repeats: 1}
	bad := &finding.Library{Adapter: "kazoo", Unmeasured: "it hung"}
	for _, worst := range []*finding.Library{good.Repeated(bad), bad.Repeated(good)} {
		store := silentFor("alpha", time.Second, 0)
		store.Crash.Adapters = []*finding.Library{good.Repeated(good)}
		store.Silence.Adapters = []*finding.Library{worst}
		for _, silence := range []bool{false, true} {
			row := failureRows(finding.LeaderFailures{Stores: []finding.FailingStore{store}}, silence, 1)[2]
			if (row.Cells[0].State == scorecard.NotMeasured) != silence {
				t.Errorf("silence %v: the review has %+v", silence, row)
			}
			stored := derivedtables.LibraryRows(store, silence)[1]
			if (stored.Back == nil) != silence || (stored.Error == bad.Unmeasured) != silence {
				t.Errorf("silence %v: SQL has %+v", silence, stored)
			}
		}
	}
}

func TestAStoreWithoutALibraryIsComparedOnlyByTheSameClients(t *testing.T) {
	bare := silentFor("beta", 3*time.Second, 0)
	bare.Crash.Library = nil
	bare.Silence.Library = nil
	f := finding.LeaderFailures{Stores: []finding.FailingStore{silentFor("alpha", time.Second, 0), bare}}
	f.Stores[0].Timeout = 5 * time.Second
	f.Stores[0].Crash.Clients.Time = 5 * time.Second
	columns := map[string]int{"alpha": 0, "beta": 1}
	b := reviewBuilder{Review: &concluded.Review{Columns: make([]scorecard.Column, 2)}}
	b.addFailure(f, false, true, columns)
	explainMissingClients(b.Rows, f, columns)
	for _, row := range b.Rows[1:] {
		if row.Cells[1].Text != finding.NotMeasured || row.Cells[0].Best {
			t.Errorf("a row of the library's clients is %+v", row)
		}
	}
	b.addWorkload(f, false, columns)
	last := b.Rows[len(b.Rows)-1]
	if last.Cells[0].Text != f.Stores[0].Crash.Clients.InWords() || last.Cells[1].State != scorecard.Measured {
		t.Errorf("the row of the workload is %+v", last)
	}
	own := slices.DeleteFunc(f.LinesWithWorkload(false), func(l finding.FailoverLine) bool { return l.Library != nil })
	method := f.RepeatsAndRate()
	if len(own) != 2 || !strings.Contains(method, "alpha") || strings.Contains(method, "beta") {
		t.Errorf("the chart has the lines %+v, and the method %q", own, method)
	}
}

func TestTheClientsRowsDoNotHideALateWorkload(t *testing.T) {
	for name, c := range map[string]struct {
		workload finding.Wait
		shown    bool
	}{
		"as fast as the clients": {finding.Wait{Time: time.Second}, false},
		"one timeout later":      {finding.Wait{Time: 6 * time.Second}, false},
		"much later":             {finding.Wait{Time: 20 * time.Second}, true},
		"never back":             {finding.Wait{Time: 6 * time.Second, AtLeast: true}, true},
	} {
		store := silentFor("alpha", time.Second, 0)
		store.Timeout = 5 * time.Second
		store.Crash.Clients = c.workload
		f := finding.LeaderFailures{Stores: []finding.FailingStore{store}}
		b := reviewBuilder{Review: &concluded.Review{}}
		b.Columns = make([]scorecard.Column, 1)
		b.addWorkload(f, false, map[string]int{"alpha": 0})
		inReview := slices.ContainsFunc(b.Rows, func(r scorecard.Row) bool { return r.Detail == essential && r.Cells[0].Text == c.workload.InWords() })
		inChart := slices.ContainsFunc(f.LinesWithWorkload(false), func(l finding.FailoverLine) bool { return l.Library == nil && l.Back() == c.workload })
		if inReview != c.shown || inChart != c.shown {
			t.Errorf("%s: in the review %t, in the chart %t", name, inReview, inChart)
		}
	}
}
