package baselinechoice

import (
	"strings"
	"testing"
)

func TestVersionsAreOrdered(t *testing.T) {
	ascending := strings.Fields("0.9 v1.9.0 1.10 2.0.0-alpha.1 2.0.0-rc2 2.0rc10 2.0.0 3.5.9-abc 3.5.10 3.9 3.10 v9 10")
	for i, a := range ascending {
		for j, b := range ascending {
			if got := versionPrecedes(a, b); got != (i < j) {
				t.Errorf("%s precedes %s: %t", a, b, got)
			}
		}
	}
}

func FuzzVersionOrderIsAsymmetric(f *testing.F) {
	f.Add("2.0-rc1", "v2.0.0")
	f.Fuzz(func(t *testing.T, a, b string) {
		if versionPrecedes(a, b) && versionPrecedes(b, a) {
			t.Errorf("%q and %q precede each other", a, b)
		}
	})
}

func TestPlainlyEarlierBaselines(t *testing.T) {
	// Each case has the keys, the baseline, its rival and any other sides.
	for text, want := range map[string]bool{
		"label.build|Old|tuned":               true,
		"label.build|older|tuned":             false,
		"label.build|9|10":                    false,
		"label.cache|256|1024":                false,
		"label.cache|0.5|2":                   false,
		"label.build|base|7":                  true,
		"label.build|v9|v10":                  true,
		"label.build|1.9|2.0":                 true,
		"label.version|9|10":                  true,
		"label.JDK_VERSION|17|21":             true,
		"label.appVersion|9|10":               true,
		"label.conversion|9|10":               false,
		"label.max_versions|9|10":             false,
		"store-version|9|10":                  true,
		"store|etcd/256|etcd/1024":            false,
		"label.build|pr-9|pr-10":              false,
		"label.build|7b03d5a|8e41c9f":         false,
		"label.build|1.0|main":                false,
		"store|etcd/base|etcd/head":           true,
		"store|etcd/v9|etcd/v10":              true,
		"store,label.build|a,base|a,head":     true,
		"store-version|3.10|3.11|3.9":         false,
		"store-version|Valkey 7.2|Valkey 8.0": true,
		"store-version|Redis 7.2|Valkey 8.0":  false,
		"threads|1|16":                        false,
		"option.delay|1.5ms|2.5ms":            false,
	} {
		fields := strings.Split(text, "|")
		var sides []side
		for _, name := range fields[1:] {
			sides = append(sides, side{values: strings.Split(name, ",")})
		}
		if got := isPlainlyEarlier(strings.Split(fields[0], ","), sides, sides[1]); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}
