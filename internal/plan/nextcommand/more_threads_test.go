package nextcommand

import "testing"

func TestMoreThreads(t *testing.T) {
	const suite = "benchctl suite run compare-stores"
	for _, c := range []struct {
		command string
		highest int
		want    string
	}{
		{suite, 64, suite + " --threads 128,256,512"},
		{suite + " --threads=1,512 --nodes 3", 512, suite + " --nodes 3 --threads 1024,2048"},
		{suite + " --threads 1024,2048", 2048, suite + " --threads 4096,8192,16384"},
		{suite, 500_000, ""},
		{"", 64, ""},
	} {
		if got := WithThreads(c.command, MoreThreads(c.highest)); got != c.want {
			t.Errorf("after %q with %d threads: got %q, want %q", c.command, c.highest, got, c.want)
		}
	}
}
