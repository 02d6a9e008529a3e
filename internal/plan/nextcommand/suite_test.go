package nextcommand

import "testing"

func TestOnlyARemovedSuiteIsReplaced(t *testing.T) {
	for command, want := range map[string]string{
		"benchctl suite run sizing@3 --label was=sizing@3": "benchctl suite run sizing@5 --label was=sizing@3",
		"benchctl suite run --nodes 3 'sizing@1' lock@1":   "benchctl suite run --nodes 3 sizing@5 lock@1",
		"benchctl suite run etcd-release@3 a b":            "benchctl suite run etcd-release@3 a b",
		"benchctl suite run sizing":                        "benchctl suite run sizing",
		"benchctl run sizing@1":                            "benchctl run sizing@1",
	} {
		if got := WithShippedSuite(command); got != want {
			t.Errorf("%s became %s, want %s", command, got, want)
		}
	}
}
