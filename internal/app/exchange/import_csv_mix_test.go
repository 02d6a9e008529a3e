package exchange_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestATotalShowsAMix(t *testing.T) {
	const parts = "Name,Requests/s\nget,400.2\nput,150\nlist,62.9\n"
	for name, c := range map[string]struct {
		text, options string
		isMix         bool
	}{
		"sum":          {parts + "Aggregated,613\n", "store=s", true},
		"total first":  {"Name,rps\nTOTAL,1.2k\nget,1000\nput,200\n", "store=s", true},
		"counts":       {"Name,requests,seconds\nget,400,10\nput,200,10\nTotal,600,10\n", "store=s", true},
		"failures":     {"Name,requests,failures,rps\nget,400,200,40\nput,200,0,20\nTotal,600,200,60\n", "store=s failures=included", true},
		"two stores":   {"db;test;rps\na;get;4,5\na;put;2\nb;get;9\nb;put;4\na;total;6,5\nb;total;13\n", "", true},
		"footer":       {"db,op,rps\na,get,4\na,put,2\nGrand total,,6\n", "", true},
		"unnamed":      {"db,op,rps\na,get,4\na,put,2\n,,6\n", "", true},
		"methods":      {"Type,Name,rps\nGET,a,4\nGET,b,2\nPUT,a,9\n,Aggregated,15\n", "store=s Type>param.type", true},
		"consecutive":  {parts + "Aggregated,204\n", "store=s", false},
		"sweep":        {"Name,clients,rps\nget,1,4\nput,1,4\nTotal,1,4\nget,2,8\nput,2,8\nTotal,2,8\n", "store=s", false},
		"one dominant": {"Name,rps\nget,1000\nput,5\nTotal,995\n", "store=s", false},
		"one row":      {"Name,rps\nget,1000\nTotal,1001\n", "store=s", false},
		"no total":     {parts, "store=s", false},
	} {
		options := strings.Fields(c.options)
		runs, _, err := readTable(exchange.NewImporter(shipped), c.text, options...)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, r := range runs {
			if isMix := len(r.Phases) == 1 && r.Phases[0].Name == "mix"; isMix != c.isMix || warning.ImportedMix.IsIn(&r.Run) != c.isMix {
				t.Errorf("%s: got the phases %v and the warnings %q", name, r.Phases, r.Warnings)
			}
		}
		mixed, _, err := readTable(exchange.NewImporter(shipped), c.text, append(options, "phase=mix")...)
		if err != nil || describeResults(mixed) != describeResults(runs) || len(mixed[0].Phases) != 1 {
			t.Errorf("%s as a mix: got %s, %v", name, describeResults(mixed), err)
		}
	}
}

func TestATotalThatIsAnOperationStaysOutOfTheMix(t *testing.T) {
	runs, _, err := readTable(exchange.NewImporter(shipped), basic+"\ns,get,4\ns,put,2\ns,total,6\n")
	if err != nil {
		t.Fatal(err)
	}
	var phases []string
	for _, s := range runs[0].Summaries {
		phases = append(phases, s.Phase)
	}
	if !slices.Equal(phases, []string{"mix", "mix", "total"}) {
		t.Errorf("got the phases %q", phases)
	}
}

// Up to 0.14.0, a total had no effect on the runs.
func TestAMixKeepsItsUIDs(t *testing.T) {
	const parts = "Name,rps get,4 put,2 list,n/a"
	apart, mixed := readRows(t, parts), readRows(t, parts+" Total,6")
	if !slices.EqualFunc(apart, mixed, func(a, b archive.External) bool { return a.UID == b.UID }) {
		t.Errorf("got %+v, want the UIDs of %+v", mixed, apart)
	}
}
