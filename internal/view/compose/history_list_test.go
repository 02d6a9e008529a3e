package compose

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/document"
)

func TestOnlyTheNewestResultIsCalledNewest(t *testing.T) {
	const nights = 10
	for name, c := range map[string]struct {
		changesAt int
		newest    bool
	}{
		"no change":              {nights, true},
		"an earlier change":      {5, true},
		"a change in the newest": {nights - 1, false},
	} {
		h := comparisontest.Nightly{Nights: nights, Plant: func(night int, r *comparisontest.Record) {
			if night >= c.changesAt {
				r.WorkloadSHA256 = "w2"
			}
		}}.History(t, "p99>+20%")
		list := ChangeList{h.List(nil), h, false}
		var text strings.Builder
		err := append(list.document(), document.Paragraph(list.Headline)).Write(&text, document.Markdown)
		if err != nil || len(list.Ends) == 0 || strings.Contains(text.String(), "newest") != c.newest {
			t.Errorf("%s: %v\n%s", name, err, &text)
		}
	}
}
