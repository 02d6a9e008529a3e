package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestCompareMentionsFewRunsOnceAndSetsMarksApart(t *testing.T) {
	t.Parallel()
	once := twoStores()
	once.repeats = 1
	once.paired = false
	once.warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Message: "clock jumped"}}
	s := shellAfter(t, once)
	text := s.unwrapped(t, "compare etcd redis")
	expectMentions(t, text, "is not judged", " ⊘")
	if strings.Contains(text, "few-repeats") || regexp.MustCompile(`\S⊘`).MatchString(text) {
		t.Errorf("want one mention of the few runs, and a space before each mark: %s", text)
	}
	expectMentions(t, s.unwrapped(t, "compare etcd redis --notes"), "few-repeats")
}
