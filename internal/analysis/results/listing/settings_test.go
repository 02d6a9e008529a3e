package listing

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

func TestSubjectsTellExperimentsApart(t *testing.T) {
	type settings = map[string]string
	run := func(workload string, version int, params settings) record.Run {
		return record.Run{Store: "kv", Workload: workload, WorkloadVersion: version, Params: params}
	}
	labelled := run("a", 1, nil)
	labelled.Labels = settings{"config": "after", "suite": "s@1"}
	old, upgraded := run("a", 1, nil), run("a", 1, nil)
	old.StoreVersion, upgraded.StoreVersion = "1.0", "1.1"
	existing, deployed := run("a", 1, nil), run("a", 1, nil)
	existing.Setup = []byte(`{"external":true,"endpoints":["http://me:hunter2@b:1","a:1"]}`)
	deployed.Setup = []byte(`{"endpoints":["c:1"]}`)
	for name, c := range map[string]struct {
		runs []record.Run // one for each experiment
		want []string
	}{
		"a label needs no rival": {[]record.Run{labelled}, []string{"a on kv, config=after"}},
		"an existing cluster":    {[]record.Run{existing, deployed}, []string{"a on kv, at a:1 and http://me:(secret)@b:1", "a on kv"}},
		"workload versions": {
			[]record.Run{run("a", 1, settings{"size": "1"}), run("a", 2, settings{"size": "2"}), run("b", 3, nil)},
			[]string{"a@1 on kv", "a@2 on kv", "b on kv"},
		},
		"store versions":            {[]record.Run{old, upgraded}, []string{"a on kv 1.0", "a on kv 1.1"}},
		"an unknown version is not": {[]record.Run{old, labelled}, []string{"a on kv", "a on kv, config=after"}},
		"a parameter hides the duration": {
			[]record.Run{run("a", 1, settings{"size": "100", "duration": "1s"}), run("a", 1, settings{"size": "4096", "duration": "2s"})},
			[]string{"a on kv", "a on kv, size=4096"},
		},
		"only the duration": {
			[]record.Run{run("a", 1, settings{"size": "8", "duration": "1s"}), run("a", 1, settings{"size": "8", "duration": "2s"})},
			[]string{"a on kv, duration=1s", "a on kv, duration=2s"},
		},
	} {
		var list []Listed
		for _, r := range c.runs {
			runs := []record.Run{r}
			e := Listed{Kind: "benchmark", settings: newListedSettings(runs)}
			e.settings.defaults = map[workloadParam]string{{"a", "param.size"}: "100"}
			e.describeRuns(runs)
			e.addEndpoints(runs)
			e.addLabels(runs)
			list = append(list, e)
		}
		tellApart(list)
		var got []string
		for _, e := range list {
			got = append(got, e.Subject())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSubjectMasksASecretOption(t *testing.T) {
	e := Listed{Stores: []string{"a", "b"}}
	e.addOption("b", "password", "hunter2")
	if want := []string{"b.password=" + secret.Mask}; !slices.Equal(e.settings.terms, want) {
		t.Errorf("got %q, want %q", e.settings.terms, want)
	}
}
