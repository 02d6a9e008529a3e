package selection

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

// testShorthand expands for an archive whose newest experiment was merged before a lower number.
func testShorthand() Shorthand {
	runs := []map[string]string{
		{"store": "etcd", "workload": "lock", "label.setup": "etcd", "run": "40"},
		{"store": "nats", "workload": "read-write", "label.setup": "main", "label.config": "before", "param.reads": "50", "option.flag.x": "1"},
		{"store": "zookeeper/tuned", "label.size": "1", "param.size": "1", "label.dir": "/mnt/a b"},
		{"store": "postgres", "label.size": "large"},
		{"store": "redis", "store-version": "Valkey 8.1.0"},
		{"store": "consul"},
		{"store": "Consul"},
		{"store": "queue", "workload": "queue", "label.setup": "my build"},
	}
	return Shorthand{
		Now: time.Date(2026, 3, 31, 12, 0, 0, 0, time.UTC),
		Newest: func(key string) ([]int64, error) {
			return map[string][]int64{"experiment": {2, 3, 1}, "run": {40}}[key], nil
		},
		Given: func() ([]string, error) {
			return []string{"label.config", "label.dir", "label.size", "option.flag.x", "param.reads", "param.size"}, nil
		},
		Values: func(keys []string, take func([]string)) error {
			for _, run := range runs {
				var values []string
				for _, key := range keys {
					values = append(values, run[key])
				}
				take(values)
			}
			return nil
		},
	}
}

func TestShorthandExpands(t *testing.T) {
	for text, want := range map[string]string{
		"etcd":                                 "store:etcd",
		"etcd nats nodes:3":                    "store:etcd,nats nodes:3",
		"etcd,nats lock@2 set":                 "store:etcd,nats workload:lock@2 op:set",
		"NOT etcd nats":                        "NOT store:etcd store:nats",
		"-etcd -nats":                          "-store:etcd -store:nats",
		"etcd NOT failed":                      "store:etcd NOT state:failed",
		"(etcd 1) OR (nats 2)":                 "(store:etcd experiment:1) OR (store:nats experiment:2)",
		`main "my build"`:                      `label.setup:main,"my build"`,
		"NATS postgresql Valkey":               "store:nats,postgres,redis",
		"NOT store:ZooKeeper/tuned,PostgreSQL": "NOT store:zookeeper/tuned,postgres",
		"store:Consul,Doozer":                  "store:Consul,Doozer",
		"config=before,after NOT invalid":      "label.config:before,after NOT state:invalid",
		"reads=50 size=large store=NATS":       "param.reads:50 label.size:large store:nats",
		`dir=/mnt dir="/mnt/a b"`:              `label.dir:"/mnt" label.dir:"/mnt/a b"`,
		"NOT nats.flag.x=1":                    "NOT (store:nats option.flag.x:1)",
		"last":                                 "experiment:2",
		"previous last":                        "experiment:3,2",
		"1..last":                              "experiment:1..2",
		"experiment:(1 OR latest)":             "experiment:1,2",
		"yesterday etcd":                       "started:2026-03-30 store:etcd",
		"yesterday today":                      "started:2026-03-30,2026-03-31",
		"2026-03-01..today":                    "started:2026-03-01..2026-03-31",
		"run:last":                             "run:40",
		"since:30d":                            "since:2026-03-01T12:00:00Z",
		"since:2w until:36h":                   "since:2026-03-17T12:00:00Z until:2026-03-30T00:00:00Z",
		"started:yesterday":                    "started:2026-03-30",
		"started:1d..today last:2":             "started:2026-03-30T12:00:00Z..2026-03-31 last:2",
		`label.a:"last etcd" etcd`:             `label.a:"last etcd" store:etcd`,
		"store:/a b/ label.b:30d  1":           "store:/a b/ label.b:30d  experiment:1",
	} {
		got, err := testShorthand().Expand(text)
		if err != nil || got.Text != want {
			t.Errorf("%s: got %q, %v; want %q", text, got.Text, err, want)
		}
		if _, err := Parse(got.Text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestShorthandLeavesOtherSelectionsAlone(t *testing.T) {
	for _, text := range []string{
		"", "*", "last:5", "store:last", "since:2026 until:2026-01-31T15:04:05Z", "-(op:set OR op:(get OR list)) AND nodes:1..3",
		"store==etcd", "store:a or store:b", `label.a:"open`, "store:", ",",
	} {
		got, err := Shorthand{}.Expand(text) // it would panic if it read the archive
		if err != nil || got.Text != text || got.Notes != nil || got.Lists != nil {
			t.Errorf("%s: got %+v, %v", text, got, err)
		}
	}
}

func TestShorthandRejectsUnclearWords(t *testing.T) {
	for text, want := range map[string]string{
		"ectd": "did you mean etcd", "queue": "store:queue or workload:queue", "etcd,lock": "store and workload",
		"size=1": "label.size:1 or param.size:1", "CONSUL": "no store",
		"7d": "since:7d", "yesterdy": "did you mean yesterday",
		"40": "run:40", "41": "no run of that number", "started:6m": "26w", `"my biuld"`: `did you mean "my build"?`,
		"last 3": "last:3", "run:previous": "no previous run",
		"since:6m": "26w", "since:1.5d": "90d", "until:99999999999w": "26w", "started:3d": "since:3d",
	} {
		_, err := testShorthand().Expand(text)
		if _, typed := errors.AsType[*ShorthandError](err); !typed || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestShorthandReportsListsAndNumbers(t *testing.T) {
	got, err := testShorthand().Expand("etcd nats last NOT set,get")
	if err != nil || !slices.Equal(got.Lists, []string{"store"}) || !slices.Equal(got.Notes, []string{"last is experiment 2"}) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func FuzzShorthand(f *testing.F) {
	for _, seed := range []string{"etcd nats", "NOT (last OR 1) since:3d", `label.a:"b c" store:/x/`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := testShorthand().Expand(text)
		mayNameProduct := strings.Contains(text, "store") && text != strings.ToLower(text)
		if _, invalid := Parse(text); invalid == nil && (err != nil || got.Text != text && !mayNameProduct) {
			t.Errorf("the valid selection %q became %q, %v", text, got.Text, err)
		}
	})
}
