package exchange_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/text/format"
)

// The expected warnings must not depend on the machine's time zone.
func init() { time.Local = time.UTC }

func TestRowsGetThePhasesOfTheirWorkload(t *testing.T) {
	for _, c := range []struct {
		name, workload string
		rows           []string // phase,op,client_group
		want, warning  string
	}{
		{"one mixed phase", "ycsb-a", []string{",get,", ",set,"}, "mix: mix/get mix/set", ""},
		{"a phase for each", "put-then-get", []string{",put,", ",get,"}, "writes reads: writes/put reads/get", ""},
		{"named after operations", "create-set-delete", []string{",create,", ",set,"}, "create set: create/create set/set", ""},
		{"explicit", "ycsb-a", []string{"mix,get,", "other,set,"}, "mix other: mix/get other/set", ""},
		{"no operation", "put-then-get", []string{"writes,,"}, "writes: writes/put", ""},
		{"unknown workload", "theirs", []string{",get,"}, "get: get/get", ""},
		{"unknown operation", "ycsb-a", []string{",read,"}, "read: read/read", "get in phase mix"},
		{"ambiguous", "ycsb-a", []string{"mix,,"}, "mix: mix/mix", "set in phase mix"},
		{"taken", "ycsb-a", []string{",get,", "mix,get,"}, "get mix: get/get mix/get", "another row"},
		{"no client group", "kubernetes", []string{",update,"}, "update: update/update", "client_group"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := "store,workload,throughput,phase,op,client_group\n"
			for _, row := range c.rows {
				text += "other," + c.workload + ",5," + row + "\n"
			}
			runs, warnings, err := importText("a.csv", text)
			if err != nil || len(runs) != 1 {
				t.Fatalf("%d runs, %v", len(runs), err)
			}
			var phases, parts []string
			for _, p := range runs[0].Phases {
				phases = append(phases, p.Name)
			}
			for _, s := range runs[0].Summaries {
				parts = append(parts, s.Phase+"/"+s.Op)
			}
			if got := strings.Join(phases, " ") + ": " + strings.Join(parts, " "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			if !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
				t.Errorf("warnings %q, want %q", warnings, c.warning)
			}
		})
	}
}

// A file that 0.8.0 has imported must not be imported again.
func TestACompletedPhaseKeepsTheUID(t *testing.T) {
	runs := given(t, "store,workload,op,throughput\nother,ycsb-a@2,get,5\n", exchange.CSV)
	if runs[0].UID != "bacec26d-1e5b-8244-9cb3-155413cddc72" || runs[0].Summaries[0].Phase != "mix" {
		t.Errorf("uid %s, summaries %+v", runs[0].UID, runs[0].Summaries)
	}
}

func TestARunKeepsTheDayOnWhichItWasWritten(t *testing.T) {
	defer func() { time.Local = time.UTC }()
	for hours := -12; hours <= 14; hours++ {
		time.Local = time.FixedZone("", hours*3600)
		dates := []string{"2026-03-04"}
		for hour := range 24 {
			dates = append(dates, time.Date(2026, 3, 4, hour, 0, 0, 0, time.Local).Format(time.RFC3339))
		}
		runs, warnings, err := importText("a.csv", "store,op,throughput,started_at\nother,get,5,"+strings.Join(dates, "\nother,get,5,"))
		if err != nil || warnings != "" || len(runs) != len(dates) {
			t.Fatalf("at UTC%+d: %d runs, %q, %v", hours, len(runs), warnings, err)
		}
		for i, r := range runs {
			shown := format.LocalTime(r.StartedAt.UTC())
			if shown.Day() != 4 {
				t.Errorf("at UTC%+d, %s is shown as %s", hours, dates[i], shown)
			}
		}
	}
}

func TestOutputOfAnotherToolIsReferredToCSV(t *testing.T) {
	for file, text := range map[string]string{
		"wrk.txt":     "Running 30s test @ http://127.0.0.1:2379\nRequests/sec: 748868.53\n",
		"ab.txt":      "Benchmarking 127.0.0.1 (be patient)\nRequests per second: 4120.5\n",
		"vegeta.json": `{"latencies":{"mean":2371194},"requests":3500}` + "\n",
		"redis.csv":   "\"SET\",\"81967.21\"\n",
	} {
		if _, _, err := importText(file, text); !errors.Is(err, exchange.ErrGiven) || !strings.Contains(err.Error(), "CSV") {
			t.Errorf("%s: %v", file, err)
		}
	}
}
