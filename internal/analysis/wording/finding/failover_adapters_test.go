package finding

import (
	"cmp"
	"strings"
	"testing"
	"time"
)

func TestAClaimNamesItsLibrary(t *testing.T) {
	quick := Library{Back: Wait{Time: time.Second}, RemedyName: "keepalive"}
	slow := Library{Back: Wait{Time: 9 * time.Second}}
	stuck := Library{Back: Wait{Time: 30 * time.Second, AtLeast: true}, RemedyName: "keepalive"}
	unmeasured := Library{Unmeasured: "it hung"}
	for name, c := range map[string]struct {
		own, adapted    Library
		title, headline string
	}{
		"the adapter is stuck": {quick, stuck, "alpha's node clients do not recover", ", alpha's node clients are not back"},
		"the driver is stuck":  {stuck, quick, "alpha's Go clients need keepalive", ", alpha's Go clients are not back"},
		"both are stuck":       {stuck, stuck, "2 of 3 measured", "alpha's Go clients and alpha's node clients are not"},
		"one is not measured":  {quick, unmeasured, "", "beta's Go clients are back in 9.0 s"},
	} {
		c.adapted.Adapter = "node"
		f := LeaderFailures{Stores: []FailingStore{
			{Name: "alpha", Label: "alpha", Silence: &Recovery{Library: &c.own, Remedied: &quick, Adapters: []*Library{&c.adapted}}},
			{Name: "beta", Label: "beta", Silence: &Recovery{Library: &slow}},
		}}
		title := cmp.Or(f.SlideTitles(true)...)
		if !strings.Contains(title, c.title) || (title == "") != (c.title == "") {
			t.Errorf("%s: the title is %q, want %q", name, title, c.title)
		}
		if !strings.Contains(f.Headline(), c.headline) {
			t.Errorf("%s: the headline is %q, want %q", name, f.Headline(), c.headline)
		}
	}
}
