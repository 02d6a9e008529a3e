package cli

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestTheTableAndTheListGiveAChangeOneSize(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	out := string(archiveOutput(t, unpackArchive(t, "archives/invented-nights.db.gz"), "history", "--notes"))
	expectMentions(t, out, "writes rose by 43 %", "+43 %", "p99 of set rose 43 %", "run:1..12")
}
