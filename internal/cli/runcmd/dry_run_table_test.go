package runcmd

import (
	"testing"
	"time"
)

func TestRoughly(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0 s", time.Millisecond: "1 s", 99 * time.Second: "99 s", 3070 * time.Second: "51 min", 2 * time.Hour: "2 h", 174 * time.Minute: "2.9 h",
		122 * time.Second: "2 min", 147 * time.Second: "150 s",
	} {
		if got := roughly(d); got != want {
			t.Errorf("%v: %s, want %s", d, got, want)
		}
	}
}
