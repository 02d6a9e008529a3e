package answers_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestCompareMentionsFewRunsOnceAndSetsMarksApart(t *testing.T) {
	t.Parallel()
	once := twoStores()
	once.Repeats = 1
	once.Paired = false
	once.Warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Message: "clock jumped"}}
	s := clitest.ShellAfter(t, once)
	text := unwrappedOutput(t, s, "compare etcd redis")
	clitest.ExpectMentions(t, text, "is not judged", " ⊘")
	if strings.Contains(text, "few-repeats") || regexp.MustCompile(`\S⊘`).MatchString(text) {
		t.Errorf("want one mention of the few runs, and a space before each mark: %s", text)
	}
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "compare etcd redis --notes"), "few-repeats")
}
