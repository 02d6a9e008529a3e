package workloads

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/workload"
)

func TestShippedDefinitions(t *testing.T) {
	definitions, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range definitions {
		t.Run(d.Name, func(t *testing.T) {
			w, params, err := d.Bind(nil)
			if err != nil {
				t.Fatal(err)
			}
			if err := w.Validate(); err != nil {
				t.Error(err)
			}
			timed, _ := w.Duration()
			for _, name := range []string{"duration", "warmup"} {
				if params[name] == "" && timed > 0 {
					t.Errorf("no parameter %s, which the flag --%s sets", name, name)
				}
			}
			if timed > 0 && !w.WarmsUpUntilSteady() {
				t.Error("its warm-up is not automatic")
			}
			if d.Description == "" || d.Source == "" {
				t.Error("description or source is missing")
			}
			for _, text := range []string{d.Ref(), d.Name} {
				if found, err := Find(text); err != nil || found.SHA256() != d.SHA256() {
					t.Errorf("Find(%q): %v", text, err)
				}
			}
		})
	}
	if _, err := Find("nothing@3"); err == nil || !strings.Contains(err.Error(), "`benchctl workload list` shows those that are") {
		t.Errorf("error %v", err)
	}
}

// TestReleasedDefinitionsStayAsTheyAre holds the hash of every definition that is
// shipped: archives refuse another content under the same version.
func TestReleasedDefinitionsStayAsTheyAre(t *testing.T) {
	released := map[string]string{
		"barrier@1":            "689c3848395d58f6a9dec0e34d2f8a359981ee85cd0c415199c9b7e07318b992",
		"compaction@1":         "bf8e3b8be33454cfa976fc7735dee0671dbc41f33c6b6f94b0904ad1cb3136a1",
		"config-push@1":        "125e9fe19311e8456b2b7669c556e2ae796a52127eb00da803704848629d2cc4",
		"create-latency@1":     "501a607cff3a1384238240397641bd6d63ed2ef66e4c8735980bd672b8767136",
		"create-set-delete@1":  "3651e371ecab0579fd1b0993363163cb9944db0872b38d81ef372c375a2cf5e2",
		"disk-full@1":          "4aa7d2d49d9f5ea7a9145625848e3964a913501625c609349388a98bec52918f",
		"distance@1":           "b19c28af1489c5a07aab517edfc33783ff44d2059ba9babe645f4ba6a43c78ae",
		"election@1":           "f77ed4538265c23ef6177a88bf2809ab951df0acbb7939a97422059552b9ada3",
		"election@2":           "df4f5ac82ccc744da502046c8c4513280b0064d0cdb9a18857ce3a402b7bb76d",
		"ephemeral@1":          "46f2992f574ecbe8f4ec6fd6e37a1105833bac2246de549582a2c49a6e805ae7",
		"find-max-rate@1":      "153fcc3b1ee4a58e6fa10bd7517ff7d3b9d03c85088227973282f0da5b3f340b",
		"follower-kill@1":      "7e3309f98defc95c80ef76b0bae36d556d60957aa832136b3a64c21ec2293fcf",
		"hunt-figure-8@1":      "e4d98f4a35ff0c762e47b057dad5fe1abd5d687631c25856543319cff023a2cd",
		"latency-at-rate@1":    "cef0fe3a0f6142cb5e77f8a411280530cd7850a3ea2e809307d3478c059a2ba1",
		"leader-kill@1":        "ce786cba2cd19fc7a361c251dc3a25ae26945bc56c6b3b613f061448e8696ed5",
		"leader-pause@1":       "05043dcbb06a2f033ba45a60b111b4ae1ad88ad7f1bb6775b9616777d182850d",
		"list-depth@1":         "8f7d9e53b1e526b11d5b1162ce65d25ab9ccdbfc86f8ba6c3547cc5ced71cf0c",
		"lock@1":               "ecd8b8cde8709862128de9858e06a948a6f5ea7fe80c2fcb988604e3ddec18ae",
		"lock@2":               "04b7c77b88d92b2cbedeef62d4cdc9347b6f17e3157a730c0d757e4426077d1f",
		"majority-lost@1":      "eb17aee1cb0863dd876de81a13e44b24896d3ddafdc9c02633c57ab8ce249b15",
		"partition-leader@1":   "2acc72e3d26c5625edb733fb50c949cd2c988835a1f1f1000aa93b6b551b7bb7",
		"partition-minority@1": "c2826af0b6f372162457292bb4017123452c43cd2624f23ab396cf5e67d672db",
		"power-loss@1":         "903c565ffc73eac6cf25d4d512f66e5493b189bef11c470d14279de6e8c1de86",
		"read-write@1":         "b9035d5a233b48bd93a23909b4762e12cb02e53424c61571f2454efe86a5cf13",
		"rolling-restart@1":    "b072bfaf5d279ba0df844a1bd1749bbced8deb62d97ac6708c6785808379ffba",
		"sequence@1":           "5aec7a1d8e2bd06d8eb2eef0202b7785093f351c187322dbebbb449d1ac229dc",
		"service-discovery@1":  "fbc649eec80e8538671e8459bce2220e45a157ee9f6a4d03d1fb600e9400734c",
		"session-churn@1":      "7a08763067c8ce340488b428dd7aab6c93dfa44cfafe2b024752db9833d9edfb",
		"session-expiry@1":     "cc045398213bdde63443c27505174893f6d2317450faf543368f7ada705fd420",
		"slow-disk-follower@1": "0c03a064b04d1fe2df19877b29db2dd94ac49bccb0403b561ea53c026336fae8",
		"slow-disk-leader@1":   "d4abe2a712a2b073f5d36b067f0af19e91678187d38f80b061838818bd700f3b",
		"watch-fanout@1":       "82df2fb5ac6b7900c5ec706af55c99ce78aad19ef9c20bcc01012d1838b27579",
		"ycsb-a@1":             "476e95301747d69ca44f751a48c59b8cab4f82aa3059cc1eca9ef2414b152ba6",
		"ycsb-a@2":             "752b848cfc3ea31aa3d1e92587c1c028eab817bc85c084a2fc1ddad4b6627f9f",
		"ycsb-b@1":             "5ec12ae134d72a40c18b05475286f99ea7fe1c70c91ac128788d3eb350aa6f35",
		"ycsb-b@2":             "e93fd0751f9cb05b380b7eb4f478b6f1591d0338ba9b63027842538dbba4107b",
		"ycsb-c@1":             "43c13a023026b08f74c5408a47f75446de4d153c931b796f0f9be0a08d742a97",
		"ycsb-c@2":             "f2d200c4ac82bc76a6c8e52c975502801d9ea32a43250f5c448d7234d3a15f1b",
		"ycsb-d@1":             "a0b19fbc336f219cdeb1fbe07117d1de8c1859c3a2e073e776fe85b1496325dc",
		"ycsb-e@1":             "85b49ab8d3ef9a9a6f2f49c29f062d857e912e6d632c63585ac1dcb066a51bfe",
		"ycsb-e@2":             "3ad9679b582d327b4bf3725f1cc58a065d1af5d933020178d794c3c7b17c01ce",
		"ycsb-f@1":             "26f78931fbe641db5f0e2b903fb7570b54aeec885f62aaed21bfeba88e4a8000",
		"ycsb-f@2":             "c4a1f22429307cd73875bb63ccacff5004988efd2dc97a83ce2591ff168ffb9d",
	}
	definitions, err := All()
	if err != nil {
		t.Fatal(err)
	}
	var superseded []string
	for _, d := range definitions {
		for version := 1; version < d.Version; version++ {
			superseded = append(superseded, fmt.Sprintf("%s@%d", d.Name, version))
		}
	}
	for _, ref := range superseded {
		d, err := Find(ref)
		if err != nil || d.Ref() != ref {
			t.Fatalf("Find(%q) did not return that version: %v", ref, err)
		}
		definitions = append(definitions, d)
	}
	for _, d := range definitions {
		switch want, got := released[d.Ref()], d.SHA256(); {
		case want == "":
			t.Errorf("%s has hash %s: add it to the list", d.Ref(), got)
		case got != want:
			t.Errorf("%s has hash %s, was released with %s: raise its version", d.Ref(), got, want)
		}
		delete(released, d.Ref())
	}
	for ref := range released {
		t.Errorf("%s is no longer shipped", ref)
	}
}

// TestUnits holds the unit of every parameter, by its name.
func TestUnits(t *testing.T) {
	units := map[string]workload.Unit{
		"duration": workload.UnitDuration, "warmup": workload.UnitDuration,
		"size": workload.UnitBytes,
		"rate": workload.UnitRate, "from": workload.UnitRate, "to": workload.UnitRate,
		"reads": workload.UnitPercent, "writes": workload.UnitPercent,
		"bound": workload.UnitNone, "tries": workload.UnitNone, "rounds": workload.UnitNone,
		"keys": workload.UnitNone, "entries": workload.UnitNone, "instances": workload.UnitNone, "locks": workload.UnitNone,
		"by": workload.UnitNone, "down": workload.UnitNone, "lasts": workload.UnitNone, "pause": workload.UnitNone, "readers": workload.UnitNone, "watchers": workload.UnitNone,
		"depth": workload.UnitNone, "fan-out": workload.UnitNone,
	}
	definitions, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range definitions {
		for _, p := range d.Params {
			if want, ok := units[p.Name]; !ok || p.Unit != want {
				t.Errorf("%s: %s is in %q, want %q", d.Ref(), p.Name, p.Unit, want)
			}
		}
	}
}

// TestFaultsUnderOneLoad: what shipped definitions with faults cost can be held against each
// other where they execute the same.
func TestFaultsUnderOneLoad(t *testing.T) {
	load := func(name string) string {
		d, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		return d.WithoutFaults()
	}
	for _, name := range []string{"follower-kill", "leader-pause", "majority-lost", "partition-leader", "partition-minority", "slow-disk-follower", "slow-disk-leader", "disk-full"} {
		if load(name) != load("leader-kill") {
			t.Errorf("%s executes another load than leader-kill", name)
		}
	}
	if load("power-loss") == load("leader-kill") {
		t.Error("creates are the same as reads and writes")
	}
}
