package usererr

import (
	"strings"
	"testing"
)

func TestTheNearestWord(t *testing.T) {
	known := []string{"etcd", "zookeeper", "raftembed", "memory", "op"}
	for word, want := range map[string]string{
		"ectd": "etcd", "zookeper": "zookeeper", "raft-embed": "raftembed", "memroy": "memory", "ops": "op", "MEMORY": "memory",
		"consul": "", "x": "", "": "", "größe": "", strings.Repeat("a", 1<<16): "",
	} {
		if got := NearestWord(word, known); got != want {
			t.Errorf("%.20q: %q, want %q", word, got, want)
		}
	}
	if got := DidYouMean("ectd", known) + DidYouMean("consul", known); got != " (did you mean etcd?)" {
		t.Errorf("%q", got)
	}
}

func TestSettingsAreSuggestedByTheirWords(t *testing.T) {
	known := []string{"session-timeout", "election", "heartbeat", "sync-interval", "snap-count", "tick-time", "tls", "tls-cert", "rate", "writes", "client-keepalive"}
	for name, want := range map[string]string{
		"election-timeout": "election", "electionTimeout": "election", "heartbeat_interval": "heartbeat", "snapshot-count": "snap-count",
		"tickTime": "tick-time", "tls-certificate": "tls-cert", "sesion-timeout": "session-timeout", "timeout": "session-timeout",
		"write-rate": "writes", "keep-alive": "client-keepalive", "request-timeout": "", "": "", "-": "",
	} {
		if want != "" {
			want = " (did you mean " + want + "?)"
		}
		if got := DidYouMeanSetting(name, known); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}
