package driver

import "testing"

func TestRunPrefixAcceptsOnlyKeysOfRuns(t *testing.T) {
	for _, c := range []struct{ root, key, want string }{
		{"", "/benchctl/12-18a2b3c4d5e6f708/t0/k1", "/benchctl/12-18a2b3c4d5e6f708"},
		{"", "/benchctl/12-18a2b3c4d5e6f708", "/benchctl/12-18a2b3c4d5e6f708"},
		{"", "/benchctl/check-dk3j2h1g0f9e-compact-history/a", "/benchctl/check-dk3j2h1g0f9e-compact-history"},
		{"/team/bench", "/team/bench/1-18a2b3c4d5e6f708/a", "/team/bench/1-18a2b3c4d5e6f708"},
		{"/team/bench", "/benchctl/1-18a2b3c4d5e6f708/a", ""},
		{"", "/benchctl2/1-18a2b3c4d5e6f708/a", ""},
		{"", "/benchctl/1-18a2b3c4d5e6f708x/a", ""},
		{"", "/benchctl/2026-01/a", ""},
		{"", "/benchctl/check-list/a", ""},
		{"", "/benchctl/theirs", ""},
		{"", "/benchctl", ""},
		{"", "1-18a2b3c4d5e6f708/a", ""},
	} {
		if got, ok := (Setup{KeyPrefix: c.root}).RunPrefix(c.key); got != c.want || ok != (c.want != "") {
			t.Errorf("RunPrefix(%q) below %q = %q, %t, want %q", c.key, c.root, got, ok, c.want)
		}
	}
}
