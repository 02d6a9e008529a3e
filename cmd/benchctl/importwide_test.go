package main

import (
	"os"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAWideTableIsReadInAGigabyte(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	const script = `{
	echo "store,threads,op,ops,throughput$(printf ',c%s' $(seq 150))"
	seq -f "a,8,put,1000,%.0f$(printf ',1%.0s' $(seq 150))" 199000
} >t.csv && ulimit -d 1000000 && benchctl import t.csv --column '*=ignore' --dry-run`
	s := shell{t.TempDir(), append(os.Environ(), "BENCHCTL_ARCHIVE=a.db")}
	stdout, stderr, code, err := s.run(script)
	if err != nil || code != exitDone {
		t.Fatalf("exit code %d, %v:\n%.500s", code, err, stderr)
	}
	expectMentions(t, stdout, "199,000")
}
