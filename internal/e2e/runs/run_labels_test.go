package runs_test

import (
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// importLabelled imports two series that differ only in a label. The first has the given throughput.
func importLabelled(t *testing.T, label, first, second string, throughput int) (file, output string) {
	t.Helper()
	const row = `kv,1,1,set,%d,%s,"{""durability"":""fsync"",""held_by"":""majority"",""reads"":""linearizable""}"` + "\n"
	text := fmt.Appendf(nil, "store,nodes,threads,op,throughput,label.%s,guarantees\n", label)
	for i := range 8 {
		text = fmt.Appendf(text, row+row, throughput+i, first, 3000+i, second)
	}
	file = filepath.Join(t.TempDir(), "a.db")
	if err := os.WriteFile(file+".csv", text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file, clitest.ExpectExit(t, cmdenv.ExitDone, file, "import", file+".csv")
}

func TestLabelsKeepSeriesApart(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, c := range []struct {
		label, first, second string
		masked               bool
	}{{"pass", "cold", "primed", false}, {"deploy-token", "Kx4-first", "Kx4-second", true}} {
		t.Run(c.label, func(t *testing.T) {
			key := "label." + c.label
			candidate, output := importLabelled(t, c.label, c.first, c.second, 600)
			if strings.Contains(output, "fingerprint") != c.masked {
				t.Errorf("import printed: %s", output)
			}
			if stored, err := os.ReadFile(candidate); err != nil || bytes.Contains(stored, []byte(c.second)) == c.masked {
				t.Errorf("want masked = %t in the archive (error: %v)", c.masked, err)
			}
			// The baseline has unmasked labels, as in releases up to 0.3.0.
			baseline, _ := importLabelled(t, "plain", c.first, c.second, 1000)
			db, err := sql.Open("sqlite3", baseline)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			if _, err := db.ExecContext(t.Context(), "update runs set seal = null, labels = replace(labels, 'plain', ?)", c.label); err != nil {
				t.Fatal(err)
			}
			output = clitest.ExpectExit(t, 6, candidate, "compare", "--baseline", baseline, "--fail-on", "throughput<-10%")
			output += clitest.ExpectExit(t, cmdenv.ExitDone, baseline, "runs", "--all")
			if strings.Contains(output, c.first) == c.masked {
				t.Errorf("want masked = %t in:\n%s", c.masked, output)
			}
			clitest.ExpectExit(t, cmdenv.ExitDone, candidate, "compare", key+":"+c.second, "--baseline", baseline, "--fail-on", "throughput<-10%")
			clitest.ExpectExit(t, 6, baseline, "compare", "--by", key, "--vs", c.second, "--fail-on", "throughput<-10%")
			clitest.ExpectExit(t, cmdenv.ExitDone, baseline, "compare", "--by", key, "--vs", c.first, "--fail-on", "throughput<-10%")
			output = clitest.ExpectExit(t, cmdenv.ExitFailed, candidate, "report", "--vs", c.second+"x", "-o", t.TempDir())
			if strings.Contains(output, c.second) == c.masked {
				t.Errorf("want masked = %t in:\n%s", c.masked, output)
			}

			chart := candidate + ".svg"
			clitest.ExpectExit(t, cmdenv.ExitDone, candidate, "plot", "verdict", key+":"+c.first+","+c.second, "--by", key, "--vs", c.second, "-o", chart)
			if drawn, err := os.ReadFile(chart); err != nil || bytes.Contains(drawn, []byte(c.second)) == c.masked {
				t.Errorf("want masked = %t in the chart (error: %v)", c.masked, err)
			}
			clitest.ExpectExit(t, cmdenv.ExitDone, candidate, "plot", "--from", chart)
		})
	}
}
