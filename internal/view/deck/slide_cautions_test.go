package deck

import "testing"

func TestACautionThatADoubtQuotesIsNotRepeated(t *testing.T) {
	c := caution{text: "the locks are kept differently [caution: unequal-lock-storage]"}
	if !c.isAmong([]string{"In experiment 2, the stores are not like for like: the locks are kept differently."}) {
		t.Error("the caution would be drawn twice")
	}
	if c.isAmong([]string{"The stores are not like for like, because their guarantees differ or are unknown."}) {
		t.Error("the caution would be lost")
	}
}
