package answers_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestRecordedAnswersBeginWithAShortSentence(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archives := map[string]string{}
	for _, name := range []string{"compare-stores-2", "both-suites-5", "both-suites-4-repeated", "fsync-matrix", "compare-stores-1-samples", "sizing-1"} {
		archives[name] = clitest.UnpackArchive(t, "archives/"+name+".db.gz")
	}
	for _, release := range []string{"ebc548c9", "5cb01816"} {
		archives[release] = clitest.ReleaseArchive(t, release)
	}
	for name, archive := range archives {
		t.Run(name, func(t *testing.T) {
			answers := 0
			for _, id := range clitest.PlainRows(t, archive, "select format('%d', id) from experiments") {
				if clitest.ExpectShortAnswer(t, archive, id) {
					answers++
				}
			}
			if answers == 0 {
				t.Error("no experiment has an answer")
			}
		})
	}
}
