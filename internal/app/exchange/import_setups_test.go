package exchange_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
)

func TestOnlySettingsAreOffered(t *testing.T) {
	tables := map[string]string{
		"rep,rps,write_p99_ms\n1,5,4\n2,6,5\n":                 "*>ignore",
		"lanes,twin,rps\n1,2,5\n1,2,6\n3,6,7\n3,6,8\n":         "lanes>param.lanes",
		"family,model,rps\na,x,5\na,y,6\nb,z,7\nb,w,8\n":       "model>param.model",
		"rps,delay_ms,Trial #\n5,1,1\n6,1,2\n7,20,1\n":         "delay_ms>param.delay_ms *>ignore",
		"lane-a,lane_a,rps\n1,1,5\n1,2,6\n2,1,7\n2,2,8\n":      "lane-a>param.lane_a lane_a>param.lane_a_2",
		"rps,lanes,load\n5,1,3.17\n6,1,3.29\n7,2,4.1\n8,2,5\n": "lanes>param.lanes *>ignore",
	}
	for seed := range uint64(10) {
		random := rand.New(rand.NewPCG(seed, 0))
		var text strings.Builder
		text.WriteString("rep,lanes,codec,rps,fanout")
		for i := range 30 {
			fmt.Fprint(&text, ",metric", i)
		}
		for _, row := range random.Perm(24) {
			fmt.Fprintf(&text, "\n%d,%d,%c,%d,%d", row/8, row&1, 'a'+row&2, 100+row, row&4)
			for i := range 30 {
				fmt.Fprint(&text, ",", random.IntN(7<<i))
			}
		}
		tables[text.String()] = "lanes>param.lanes codec>param.codec fanout>param.fanout *>ignore"
	}
	for text, want := range tables {
		_, _, err := readTable(exchange.NewImporter(shipped), text, "store=s", "op=get")
		missing, ok := errors.AsType[*exchange.IncompleteError](err)
		if !ok {
			t.Fatalf("%q: got %v", text, err)
		}
		var offered []string
		for _, answer := range missing.Answers {
			offered = append(offered, answer.Heading+">"+answer.Text)
		}
		_, _, err = readTable(exchange.NewImporter(shipped), text, append(offered, "store=s", "op=get")...)
		if strings.Join(offered, " ") != want || err != nil {
			t.Errorf("%q: offered %q, which gave %v", text, offered, err)
		}
	}
}

func TestPooledSetupsAreRejected(t *testing.T) {
	for _, c := range []struct {
		column, first, second, options string
		rejected                       bool
	}{
		{"date", "2020-01-01", "2020-01-02", "", true},
		{"date", "2020-01-01", "2020-01-02", "lanes>ignore", false},
		{"uid", "a", "b", "", true},
		{"fsync_ns", "1000", "2000", "", true},
		{"nodes", "1", "1", "*>ignore", true},
		{"nodes", "1", "3", "", false},
		{"label.disk", "a", "b", "", false},
		{"cpu", "a", "b", "", false},
	} {
		text := fmt.Sprintf("%s,lanes,store,op,throughput\n%s,1,s,get,5\n%s,9,s,get,6\n", c.column, c.first, c.second)
		runs, _, err := readTable(exchange.NewImporter(shipped), text, strings.Fields(c.options)...)
		missing, rejected := errors.AsType[*exchange.IncompleteError](err)
		if rejected != c.rejected || !rejected && len(runs) != 2 {
			t.Errorf("%v: got %d runs, %v", c, len(runs), err)
		}
		if rejected && !slices.Equal(missing.Answers, []exchange.Answer{{Heading: "lanes", Text: "param.lanes"}}) {
			t.Errorf("%v: got the answers %v", c, missing.Answers)
		}
	}
}

func TestDatedRepeatsMayDifferInOtherColumns(t *testing.T) {
	if runs := readRows(t, "date,op,rps,commit,cpu_used 2020-01-01,get,5,a1f,3.17 2020-01-02,get,6,9c0,3.29"); len(runs) != 2 {
		t.Errorf("got %d runs, want 2", len(runs))
	}
}
