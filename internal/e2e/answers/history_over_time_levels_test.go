package answers_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestTheTableAndTheListGiveAChangeOneSize(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	out := string(clitest.ArchiveOutput(t, clitest.UnpackArchive(t, "archives/invented-nights.db.gz"), "history", "--notes"))
	clitest.ExpectMentions(t, out, "writes rose by 43 %", "+43 %", "p99 of set rose 43 %", "run:1..12")
}
