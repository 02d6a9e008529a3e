package ycsb

import (
	"fmt"
	"strings"
	"testing"
)

const counts = "recordcount=50\noperationcount=100\n"

func TestTranslation(t *testing.T) {
	for source, want := range map[string]string{
		counts:                                 "choose: uniform}\nvalues: {size: 1000}",
		counts + "readproportion=0.5":          "mix: {get: 0.5, set: 0.05}, total-ops: $ops}",
		counts + "requestdistribution=zipfian": "choose: scrambled-zipfian",
		counts + "requestdistribution=hotspot\nhotspotdatafraction=0.07":               "hot-keys: 7, hot-ops: 80",
		counts + "updateproportion=0\ninsertproportion=.1\nrequestdistribution=latest": "{get: 0.95, create: 0.1}",
		counts + "readmodifywriteproportion=1\ntarget=200":                             "read-modify-write: 1}, total-ops: $ops, rate: 200}",
		counts + "threadcount=8\nmeasurementtype=raw":                                  "ops: {default: 100,",
		counts + "workload=core\nwarmuptime=3":                                         "{name: warm-up, warmup: true, mix: {get: 0.95, set: 0.05}, for: $warmup}",
		counts + "maxexecutiontime=600":                                                "total-ops: $ops, time-limit: $duration}",
		counts + "recordcount=1.2e4":                                                   "keys: {default: 12000,",
		counts + `requestdistribution="Latest"`:                                        "choose: latest}",
		counts + "zeropadding=40":                                                      "choose: uniform, length: 44}",
		counts + "scanproportion=2\nmaxscanlength=9":                                   "range: 2}, total-ops: $ops, limit: 5}",
		counts + "scanproportion=2\nminscanlength=11\nmaxscanlength=13":                "depth: 1, fan-out: 4}",
		counts + "fieldcount=1\nfieldlengthdistribution=uniform":                       "size: 1, size-to: 100",
		counts + "operationcount=0\nmaxexecutiontime=7":                                "duration: {default: 7s,",
		counts + "! a comment \\\n  field\\u0063ount : 3 \r\nfieldlength 1\\\n   1":    "size: 33}",
	} {
		d, _, err := Parse("dir/My Load.Properties", []byte(source))
		if err != nil {
			t.Errorf("%q: %v", source, err)
		} else if d.Name != "my-load" || !strings.Contains(string(d.Text()), want) {
			t.Errorf("%q: want %q in\n%s", source, want, d.Text())
		}
	}
}

func TestTheVersionFollowsTheMeaning(t *testing.T) {
	version := func(more string) int {
		d, _, err := Parse("w", []byte(counts+more))
		if err != nil {
			t.Fatal(err)
		}
		return d.Version
	}
	if version("") != version("# note\nfieldcount=10") || version("") == version("fieldcount=9") {
		t.Error("the version should change exactly when the load does")
	}
}

func TestAllProblemsAreListed(t *testing.T) {
	_, _, err := Parse("w", []byte("operationcount=1,000\nbatch.size=4\nreadproportoin=1\nrequestdistribution=exponential\nupdateproportion=NaN"))
	want := `w has YCSB properties that benchctl cannot use:
  "batch.size=4": benchctl supports only 1
  "operationcount=1,000": want a whole number from 0 to 9223372036854775807
  "readproportoin=1": not a property of YCSB's core workload (did you mean readproportion?)
  recordcount is not set: want a whole number from 1 to 100000000
  "requestdistribution=exponential": benchctl supports only uniform, zipfian, latest, hotspot, sequential
  "updateproportion=NaN": want a number from 0 to 1e+06`
	if err == nil || err.Error() != want {
		t.Errorf("got %v\nwant %s", err, want)
	}
}

func TestASyntaxErrorNamesItsLine(t *testing.T) {
	for _, line := range []string{`exportfile=C:\users`, `fieldlength=1\`} {
		_, _, err := Parse("w", []byte(counts+line))
		if err == nil || !strings.Contains(err.Error(), "Line 3") {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestUnrelatedPropertiesGiveOneNote(t *testing.T) {
	plain, _, _ := Parse("w", []byte(counts))
	d, _, err := Parse("w", []byte(counts+"maxscanrate=0\nscanoptimelimit=0\ndiscardscannedrecord=false\ndb=etcd\netcd.password=hunter2\nhosts=a"))
	if err != nil {
		t.Fatal(err)
	}
	if d.SHA256() != plain.SHA256() || len(plain.Notes) != 0 || len(d.Notes) != 1 ||
		!strings.HasSuffix(d.Notes[0], ": maxscanrate, scanoptimelimit, discardscannedrecord, db, etcd.password, hosts") {
		t.Errorf("notes %q, definition\n%s", d.Notes, d.Text())
	}
}

func TestMessagesStayShort(t *testing.T) {
	var many strings.Builder
	for i := range 2000 {
		fmt.Fprintf(&many, "p%d=1\n", i)
	}
	if d, _, err := Parse("w", []byte(counts+many.String())); err != nil || len(d.Notes[0]) > 300 {
		t.Errorf("unknown properties: %.400v", err)
	}
	if _, _, err := Parse("w", []byte(counts+strings.ReplaceAll(many.String(), "p", "readproportion"))); err == nil || len(err.Error()) > 3000 {
		t.Errorf("misspelled properties: %.4000v", err)
	}
}

// A file that an earlier release translated in the same way keeps its version.
func TestVersionOfATimedFile(t *testing.T) {
	if d, _, err := Parse("w", []byte("recordcount=50\nmaxexecutiontime=7")); err != nil || d.Version != 675562 {
		t.Errorf("%v, %v", d.Version, err)
	}
}

func TestIsFile(t *testing.T) {
	if !IsFile("workloada", []byte(counts)) || IsFile("a.yaml", []byte(counts)) || IsFile("/dev/stdin", []byte("description: |\n  recordcount is 5\nphases: []")) {
		t.Error("properties and YAML are confused")
	}
}
