package workloads

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/workload"
)

func TestShippedDefinitions(t *testing.T) {
	definitions, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range definitions {
		t.Run(d.Name, func(t *testing.T) {
			l, params, err := d.Bind(nil)
			if err != nil {
				t.Fatal(err)
			}
			if err := l.Validate(); err != nil {
				t.Error(err)
			}
			timed, _ := l.Duration()
			cold := d.Name == "etcd-check-perf" // etcdctl does not warm up either
			for _, name := range []string{"duration", "warmup"} {
				if params[name] == "" && timed > 0 && (name != "warmup" || !cold) {
					t.Errorf("no parameter %s, which the flag --%s sets", name, name)
				}
			}
			counts := d.Name == "lease-survival"                                       // it measures no speed
			if timed > 0 && !cold && !counts && !l.Bulk() && !l.WarmsUpUntilSteady() { // a bulk fill is a warm-up already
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

// TestReleasedDefinitionsAreUnchanged pins the hash of every shipped definition, because
// archives reject different content under the same version.
func TestReleasedDefinitionsAreUnchanged(t *testing.T) {
	released := map[string]string{
		"barrier@1":            "689c3848395d58f6a9dec0e34d2f8a359981ee85cd0c415199c9b7e07318b992",
		"barrier@2":            "7ae1edd0f1cc648a86e3b73a37aa3049c38cd19b7f427153b75eea85cdd3d3b8",
		"barrier@3":            "53c9bbf3d6dd8f91894cbd1d98ab2982fadfcebdb3a129951e18918e60436fd4",
		"cache-directory@1":    "e03ada1505dab79407d7ea83bdabc0c64b3a375980d37561da9a64afa27b8a0e",
		"cache-directory@2":    "60bc013ce9dfc25fc75b1a20442c936332821ff129501a2287857eeadaab664e",
		"cache-directory@3":    "e393ecd01d3365eb222a22ea88d14d305fc6db6970543a7ad10e5c0f336994c0",
		"compact-under-load@1": "66294bd58b9f2eb2bee6d445ed3c86434cf3e4577646ea161eaa76e2b0ed16b5",
		"compaction@1":         "bf8e3b8be33454cfa976fc7735dee0671dbc41f33c6b6f94b0904ad1cb3136a1",
		"compaction@2":         "68cf5fb34d35aa0c102bbaf341204101dde212ff161e9017d6dd44e68c5ef9be",
		"conditional-writes@1": "f22d589ddc955c4204ff554eacae7eed101f3773d9921199685f85a9a39524e7",
		"config-push@1":        "125e9fe19311e8456b2b7669c556e2ae796a52127eb00da803704848629d2cc4",
		"config-push@2":        "14d6a8fd690cfc1cf33b72863dbe792daf249ffb49f42b7c2b9013c14ec094e6",
		"create-latency@1":     "501a607cff3a1384238240397641bd6d63ed2ef66e4c8735980bd672b8767136",
		"create-latency@2":     "e172c0af8eabb529b1c68b8845b7a28926564979c350ca935a1edd03780f0d55",
		"create-latency@3":     "c09a2ab9fa38e5ed6a1f699f6cae0aa2b79c8c7247693276306a333bbed817c4",
		"create-set-delete@1":  "3651e371ecab0579fd1b0993363163cb9944db0872b38d81ef372c375a2cf5e2",
		"create-set-delete@2":  "e9ad9d871e95fc0615320dfd8c274b05efa3ab99c29af4e6db874769128ce06c",
		"data-size@1":          "73922bc76e63b03670bacf41345e31fbc7c5a7a5d87f8540eeada3b008135e5c",
		"dbtester@1":           "8f68327ed5e9a94c72693a96e2b27cac8a86b238929096ac83938ea9f5ded573",
		"disk-full@1":          "4aa7d2d49d9f5ea7a9145625848e3964a913501625c609349388a98bec52918f",
		"disk-full@2":          "31b81f65be3d9d9aa48c0d81657e7ed698674476e7eb8c8ad0b40d30c459cfd1",
		"disk-full@3":          "f69b7e7586febd7862ea2c124a00494f7cdf7b5c1300e17e0105169200234dbc",
		"distance@1":           "b19c28af1489c5a07aab517edfc33783ff44d2059ba9babe645f4ba6a43c78ae",
		"distance@2":           "bcdefffc51ee0a95ed3e8a455856a96deeb84661c00d09d42dde0dc118ae7868",
		"election@1":           "f77ed4538265c23ef6177a88bf2809ab951df0acbb7939a97422059552b9ada3",
		"election@2":           "33a9e9014ad6a0008eeaa48bc27f189d7892c494c7f0d54eb27fca00ef300f12",
		"election@3":           "cfd2974aac15d678a6dd6031e49e3500f24365fc0e10eb626e61f9d912b87078",
		"ephemeral@1":          "46f2992f574ecbe8f4ec6fd6e37a1105833bac2246de549582a2c49a6e805ae7",
		"ephemeral@2":          "047b1d7c27f3b80274826604c549835264b01310d26d3c994d30cb7295922883",
		"etcd-check-perf@1":    "432729f0643ec22646f04a0925dd82c9b9da6f37384e7173d72d84c1b7dd9e42",
		"find-max-rate@1":      "153fcc3b1ee4a58e6fa10bd7517ff7d3b9d03c85088227973282f0da5b3f340b",
		"find-max-rate@2":      "e2eb78a306a6619ae8d8c96b7ab9a2ca0d20d1065dc9065b9591ecc7cc5c1209",
		"follower-kill@1":      "7e3309f98defc95c80ef76b0bae36d556d60957aa832136b3a64c21ec2293fcf",
		"follower-kill@2":      "a9d9d8828540b0bab1c955a1d838d0ba825af6afefc9dcb1e407800caeb47ce9",
		"hunt-figure-8@1":      "e4d98f4a35ff0c762e47b057dad5fe1abd5d687631c25856543319cff023a2cd",
		"hunt-figure-8@2":      "57ddd83aa34ba628b08b2e4a88eceec40a75e5c39636e33faa5a06257d7385b8",
		"keeper-mix@1":         "85db62fb17c31c209a90926bf728d30f7dc5deed9090911b6d26b0ffc7d998d2",
		"kubernetes@1":         "fa31a909d2f916ffedcbbefc3b24ff2a15cb28fa635d93acde576768b4d48a0b",
		"kubernetes@2":         "0ef924f617da7a46c8bcde6fd68b8bdbfa6b2f599c29ae2e94aae4fe8938b645",
		"latency-at-rate@1":    "cef0fe3a0f6142cb5e77f8a411280530cd7850a3ea2e809307d3478c059a2ba1",
		"latency-at-rate@2":    "0605ac1d0f7eed312a723ce675a99ab52888b1a0007f3c4557b941345c58879e",
		"latency-at-rate@3":    "141275f8e4d75058dd8d3608eff6ab9ea0ad19b819328836f5baf82ce58b87b6",
		"leader-kill@1":        "ce786cba2cd19fc7a361c251dc3a25ae26945bc56c6b3b613f061448e8696ed5",
		"leader-kill@2":        "9d2d568c14df4ffe51d9960f70d02470ef27e96e77de20301f8781ecbd451cf2",
		"leader-kill@3":        "1c6d178fc3521c497723cbc4db0eb5cc872728ec119a6c7a1cd8f54d6fc33970",
		"leader-pause@1":       "05043dcbb06a2f033ba45a60b111b4ae1ad88ad7f1bb6775b9616777d182850d",
		"leader-pause@2":       "8a9b5f131210529f29a7f4e0e947d98aefcee93a0333185fbf3bff99d07557ce",
		"leader-pause@3":       "83d8082bbadb1a0f339029e0ff70eaba66e0b0072f9d3ef9454cb2eb2647955a",
		"lease-survival@1":     "1601d760a0885a424023b731dadcd9963f8123a898af56c6470509be55544b69",
		"list-depth@1":         "8f7d9e53b1e526b11d5b1162ce65d25ab9ccdbfc86f8ba6c3547cc5ced71cf0c",
		"list-depth@2":         "5cbfed9fe89957f6eef58638eabfbdd1e5d3aced91519068fa6f32a3e1967b59",
		"list-depth@3":         "82dd04051d52a5d681ba44034415036c3e82d90bf2a3a3f1958b5ab9cc30f75f",
		"list-interference@1":  "9f8f2942358be7e33dee0f0af0081a0da015f0208605ba161b7c27c1a4e52739",
		"list-interference@2":  "5b0d548a799db00762b9035d75e84cfa7eddcf7a0c2bdebda1d749e3f2683308",
		"live-clients@1":       "cc34a84424d13393aa9386bcd109258d4a3af116f3e2a60ca4605a34074e5562",
		"lock-takeover@1":      "8e7393147f1960ca08d1762e5ef678b9b5311fef21d6c8135c61add27e488cce",
		"lock-takeover@2":      "317794830ba1489d67cff621f381311a0ff50e4af2d0259cec73c95d3903e076",
		"lock@1":               "ecd8b8cde8709862128de9858e06a948a6f5ea7fe80c2fcb988604e3ddec18ae",
		"lock@2":               "8d821f7334ee18b4a772c9734f8aa11f2206d7cc778667060dbcfc53592d0efb",
		"lock@3":               "66116e35b580eabc3101af9bc6d37a6a9a26bff44d8201e052f1f6a5dc305277",
		"majority-lost@1":      "eb17aee1cb0863dd876de81a13e44b24896d3ddafdc9c02633c57ab8ce249b15",
		"majority-lost@2":      "559d787bbc62bc9d9b2fe8d7cbd0913ac41f03a9a770dccc7ba2da7f966b2239",
		"partition-leader@1":   "2acc72e3d26c5625edb733fb50c949cd2c988835a1f1f1000aa93b6b551b7bb7",
		"partition-leader@2":   "293ead8fe261f628b3b7059b3ee20d16dbe42893f01c15ca9981c8249b5b3b12",
		"partition-leader@3":   "62b04af67f7a27f0c8ed866da18dfed38a13bac909bc22d8b080610d33fa6d29",
		"partition-minority@1": "c2826af0b6f372162457292bb4017123452c43cd2624f23ab396cf5e67d672db",
		"partition-minority@2": "d28a5161270b27f5076200811e0680ffd0ef45b04e42c57f6e6dbd33deb000e0",
		"partition-minority@3": "1301406537484c988a7ad7ffefbab25a67868ae730969a3302d63689294dbc1d",
		"power-loss@1":         "903c565ffc73eac6cf25d4d512f66e5493b189bef11c470d14279de6e8c1de86",
		"power-loss@2":         "e26bc1c77413b9c93e08282563d2605a20f21a142fcdbf6f59c52650c082f751",
		"put-get-mix@1":        "70859583de300c3ff07233e9ad464daf9f131a85b4bf630329b9f7ee6fc30feb",
		"put-then-get@1":       "c73a9367eeabf6d1d45b0aa94666f7c19d9f2e1076f5a32501fb825bf3585191",
		"put-then-get@2":       "8a7d2592379a2fafa8d38a10b96d23ca26a888d796feb372b2f6f6296887bb5f",
		"range-list@1":         "54e5ab3f0cd1164f2e65ed86dc7c4d5ce7a6d3e12453e7fbcf9ad5d5050dcf00",
		"read-freshness@1":     "dae278e684de38974725f147a1b68c5b1509727880a986690ff2093ff3be066b",
		"read-write@1":         "b9035d5a233b48bd93a23909b4762e12cb02e53424c61571f2454efe86a5cf13",
		"read-write@2":         "65207189126bddf39282220344e5b3d4aa31c340d84be8d48d0d3de0ca377ea1",
		"read-write@3":         "ba52ba48dd5579c343531d27f7778ec0edd100522f5abbbd645a1c64d3b47bbb",
		"rolling-restart@1":    "b072bfaf5d279ba0df844a1bd1749bbced8deb62d97ac6708c6785808379ffba",
		"rolling-restart@2":    "8fd0ab8d9e39e14907a792a3e082e7b8860ed42af39c34f9f90e917e66f52f23",
		"sequence@1":           "5aec7a1d8e2bd06d8eb2eef0202b7785093f351c187322dbebbb449d1ac229dc",
		"sequence@2":           "8acdc4fb00ecfabaddd3207b5b2c6666160879e09f2a8ead64d56147f67a05b3",
		"service-discovery@1":  "fbc649eec80e8538671e8459bce2220e45a157ee9f6a4d03d1fb600e9400734c",
		"service-discovery@2":  "745c6882fea02233b9a7ad69d7e6d3e99699f8789584d11653c7170287ccf262",
		"session-churn@1":      "7a08763067c8ce340488b428dd7aab6c93dfa44cfafe2b024752db9833d9edfb",
		"session-churn@2":      "292c3382b37f3f69cf47449898c7d11ca5c7683df27728b9038fa2dfd075f306",
		"session-churn@3":      "82e3d79000165d6f9872319b9ca098f20950c611f818d13e196b3119b77aa364",
		"session-expiry@1":     "cc045398213bdde63443c27505174893f6d2317450faf543368f7ada705fd420",
		"slow-disk-follower@1": "0c03a064b04d1fe2df19877b29db2dd94ac49bccb0403b561ea53c026336fae8",
		"slow-disk-follower@2": "0826976dce8dbfae0f66cfbc8d003ee3fd83a339ad3d4cc094d64e70e2e5f292",
		"slow-disk-follower@3": "3fa144f758ae7bad23f4386ce75e7939d64999317d965daae9222f55a049bd94",
		"slow-disk-leader@1":   "d4abe2a712a2b073f5d36b067f0af19e91678187d38f80b061838818bd700f3b",
		"slow-disk-leader@2":   "2bbade9e2c2506130a6adadc66fccf7b6116b29f628b2170082640aa2e105217",
		"slow-disk-leader@3":   "6bbc988cfc66097de6d49da6bedf962d2c99d391b80081a4451c596df19bab25",
		"watch-delay@2":        "3ef040f7faa7ada33cd663a7dda93d55cd6617d4f32a0d9ae3e440faedfd8c44",
		"watch-delay@1":        "bd03eb743c50d337f3b1e9ac4e93e6798146d3e811aae3a31426ef36c3d1b755",
		"watch-fanout@1":       "82df2fb5ac6b7900c5ec706af55c99ce78aad19ef9c20bcc01012d1838b27579",
		"watch-fanout@2":       "dcbd7add13c2c90ea2fd9a12866cf5c7e2131ab0a3062cff24ed0fb8d45e446f",
		"watch-fanout@3":       "368894d2f8816b0da6c15f27f6f33ae41d7519e503731a5bd2f51f279c880ed7",
		"ycsb-a@1":             "476e95301747d69ca44f751a48c59b8cab4f82aa3059cc1eca9ef2414b152ba6",
		"ycsb-a@2":             "38d6a238f30cf1875df2cbdf08b0d4e8ad365ee46382e4f33d81d4c458911699",
		"ycsb-b@1":             "5ec12ae134d72a40c18b05475286f99ea7fe1c70c91ac128788d3eb350aa6f35",
		"ycsb-b@2":             "d79967bd9b5c909e7cb2ea6e7995c1cd8b93ed4a089fb3b9c47f4fedc9c597e2",
		"ycsb-c@1":             "43c13a023026b08f74c5408a47f75446de4d153c931b796f0f9be0a08d742a97",
		"ycsb-c@2":             "4ef27c82cf27c83b86ca375a2436bc8c1939cc6eb87adecc6016b3164c90d32c",
		"ycsb-d@1":             "a0b19fbc336f219cdeb1fbe07117d1de8c1859c3a2e073e776fe85b1496325dc",
		"ycsb-d@2":             "353b2b6f7ee2a441158d6427a5deb31c465aa5bee1702fe47e75741ed096db47",
		"ycsb-e@1":             "85b49ab8d3ef9a9a6f2f49c29f062d857e912e6d632c63585ac1dcb066a51bfe",
		"ycsb-e@2":             "e93dd925d306df00f7cde8703bf966984503276cc32e399430476cc012bbce2c",
		"ycsb-f@1":             "26f78931fbe641db5f0e2b903fb7570b54aeec885f62aaed21bfeba88e4a8000",
		"ycsb-f@2":             "a233f5242b6599a6fa5cb5e82fe6eb0a3565c943a1300e441e7542fee6ff69d1",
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
		if a := d.Answers(); !strings.HasSuffix(a.Question, "?") || a.Chart == "" {
			t.Errorf("%s does not declare its question and its chart", d.Ref())
		}
	}
	for ref := range released {
		t.Errorf("%s is no longer shipped", ref)
	}
}

// TestUnits checks the unit of every parameter against its name.
func TestUnits(t *testing.T) {
	units := map[string]workload.Unit{
		"duration": workload.UnitDuration, "warmup": workload.UnitDuration, "hold": workload.UnitDuration,
		"size": workload.UnitBytes,
		"rate": workload.UnitRate, "from": workload.UnitRate, "to": workload.UnitRate,
		"reads": workload.UnitPercent, "writes": workload.UnitPercent,
		"bound": workload.UnitNone, "tries": workload.UnitNone, "rounds": workload.UnitNone,
		"keys": workload.UnitNone, "entries": workload.UnitNone, "instances": workload.UnitNone, "locks": workload.UnitNone,
		"by": workload.UnitNone, "down": workload.UnitNone, "lasts": workload.UnitNone, "pause": workload.UnitNone, "readers": workload.UnitNone, "watchers": workload.UnitNone,
		"cluster": workload.UnitNone, "compaction": workload.UnitDuration, "in-flight": workload.UnitNone, "listers": workload.UnitNone,
		"pod-size": workload.UnitBytes, "error-rate": workload.UnitNone, "achieved": workload.UnitNone, "latency": workload.UnitNone, "list-latency": workload.UnitNone, "watch-delay": workload.UnitNone,
		"clients": workload.UnitNone, "p99": workload.UnitNone, "fault": workload.UnitNone, "writers": workload.UnitNone, "delay": workload.UnitNone, "partition": workload.UnitNone,
		"value-size": workload.UnitBytes, "max-wait": workload.UnitDuration, "restart": workload.UnitNone, "catch-up": workload.UnitNone, "stall": workload.UnitNone,
		"history": workload.UnitNone, "load": workload.UnitNone, "depth": workload.UnitNone, "fan-out": workload.UnitNone,
		"sessions": workload.UnitNone, "membership": workload.UnitNone, "changes": workload.UnitRate, "max-threads": workload.UnitNone,
		"session-timeout": workload.UnitDuration, "term": workload.UnitDuration, "holders": workload.UnitNone,
	}
	definitions, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range definitions {
		for _, p := range d.Params {
			want, ok := units[p.Name]
			if d.ParamScale(p.Name) != "" { // fields use its settings, and not the parameter itself
				want = workload.UnitNone
			}
			if !ok || p.Unit != want {
				t.Errorf("%s: %s is in %q, want %q", d.Ref(), p.Name, p.Unit, want)
			}
		}
	}
}

// Fault impact is comparable between shipped workloads only if they execute the same load.
func TestFaultWorkloadsShareOneLoad(t *testing.T) {
	load := func(name string) string {
		d, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		return d.WithoutFaults()
	}
	for _, name := range []string{"follower-kill", "leader-pause", "majority-lost", "partition-leader", "partition-minority", "slow-disk-follower@2", "slow-disk-leader@2", "disk-full@2"} {
		if load(name) != load("leader-kill") {
			t.Errorf("%s executes another load than leader-kill", name)
		}
	}
	if load("power-loss") == load("leader-kill") {
		t.Error("creates are the same as reads and writes")
	}
}
