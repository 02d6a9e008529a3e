package archivecmd

import (
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

const plainWorkload = `name: mine
version: 1
keys: {space: shared, count: 10}
values: {size: 100}
phases:
  - {name: busy, mix: {create: 1}, fill: true}
`

func TestOnlyAUsersOwnProseIsWarnedOf(t *testing.T) {
	t.Parallel()
	shipped, err := workloads.Find("lock")
	if err != nil {
		t.Fatal(err)
	}
	archived := func(text string) record.Workload {
		d, err := workload.Parse("w.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return exchange.LoadOf(d)
	}
	for name, c := range map[string]struct {
		workload record.Workload
		warns    bool
	}{
		"shipped":          {exchange.LoadOf(shipped), false},
		"a commented copy": {archived(string(shipped.Text()) + "# ExampleBank\n"), true},
		"no prose":         {archived(plainWorkload), false},
		"a comment":        {archived(plainWorkload + "# ExampleBank\n"), true},
		"a description":    {archived(plainWorkload + "description: ExampleBank\n"), true},
		"unreadable":       {record.Workload{Name: "mine", Version: 1, Source: "{"}, true},
		"an import's":      {record.Workload{Name: "kv", Source: "# The load of another tool\n"}, false},
	} {
		if got := isUsersWorkload(c.workload) && hasProse(c.workload); got != c.warns {
			t.Errorf("%s: got %t, want %t", name, got, c.warns)
		}
	}
}
