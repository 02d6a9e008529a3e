package design

import "testing"

func TestOnlyARemovedVersionHasASuccessor(t *testing.T) {
	for ref, want := range map[string]string{
		"sizing@1":        "sizing@5",
		"etcd-release@2":  "etcd-release@4",
		"etcd-release@3":  "",
		"etcd-release@4":  "",
		"etcd-release@99": "",
		"etcd-release@0":  "",
		"etcd-release":    "",
		"mine@1":          "",
		"":                "",
	} {
		if got := SuiteSuccessor(ref); got != want {
			t.Errorf("the successor of %q is %q, want %q", ref, got, want)
		}
	}
}
