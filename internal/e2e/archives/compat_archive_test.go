package archives_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// releaseReadings is the content of expected.json: the data that a release read from its
// own archive. Only the newest release has more than the tables.
type releaseReadings struct {
	Tables map[string]struct {
		SQL    string
		Count  int
		SHA256 string
	}
	Queries []struct {
		SQL  string
		Rows [][]any
	}
	Runs     []map[string]any
	Commands []struct {
		Args []string
		Exit int
	}
}

func TestCompatArchives(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, release := range clitest.Releases {
		var want releaseReadings
		clitest.DecodeExact(t, clitest.ReleaseFile(t, release, "expected.json"), &want)
		if len(want.Tables) == 0 {
			t.Fatalf("expected.json of %s lacks tables", release)
		}
		t.Run(release+"/original", func(t *testing.T) {
			t.Parallel()
			file := clitest.ReleaseArchive(t, release)
			want.check(t, file)
			if after, err := os.ReadFile(file); err != nil || !bytes.Equal(after, clitest.ReleaseFile(t, release, "archive.db")) {
				t.Errorf("reading changed the archive (error: %v)", err)
			}
		})
		t.Run(release+"/upgraded", func(t *testing.T) {
			t.Parallel()
			file := clitest.ReleaseArchive(t, release)
			clitest.ArchiveOutput(t, file, "archive", "upgrade")
			want.check(t, file)
		})
	}
}

// TestCompatArchivesSurviveADump uses the system's sqlite3, which is older than benchctl's SQLite.
func TestCompatArchivesSurviveADump(t *testing.T) {
	t.Parallel()
	testenv.NeedProgram(t, testenv.SQLite, "sqlite3")
	for _, release := range clitest.Releases {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			file := clitest.ReleaseArchive(t, release)
			clitest.ArchiveOutput(t, file, "archive", "upgrade")
			s := clitest.Shell{Dir: filepath.Dir(file), Env: os.Environ()}
			if got := s.Must(t, "sqlite3 benchctl.db 'pragma integrity_check; pragma foreign_key_check'"); got != "ok\n" {
				t.Errorf("integrity check: %s", got)
			}
			s.Must(t, "sqlite3 benchctl.db .dump | sqlite3 -bail copy.db")
			restored := filepath.Join(filepath.Dir(file), "copy.db")
			var want releaseReadings
			clitest.DecodeExact(t, clitest.ReleaseFile(t, release, "expected.json"), &want)
			want.checkTables(t, restored) // TestCompatArchives checks the answers from these rows

			clitest.ArchiveOutput(t, restored, "import", "--published", "zookeeper-vs-etcd")
			if got := s.Must(t, "sqlite3 copy.db 'pragma integrity_check; pragma journal_mode; pragma application_id'"); got != "ok\nwal\n1651401576\n" {
				t.Errorf("after a write to the restored archive: %s", got)
			}
		})
	}
}

// TestCompatExitCodes runs the newest release's commands on its archive. Each must exit as it did then.
func TestCompatExitCodes(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	var want releaseReadings
	clitest.DecodeExact(t, clitest.ReleaseFile(t, newestRelease, "expected.json"), &want)
	if len(want.Commands) == 0 || len(want.Queries) == 0 || len(want.Runs) == 0 {
		t.Fatalf("expected.json of %s lacks commands, queries or runs", newestRelease)
	}
	file := clitest.ReleaseArchive(t, newestRelease)
	for _, command := range want.Commands {
		cmd := exec.CommandContext(t.Context(), "benchctl", command.Args...)
		cmd.Dir = filepath.Dir(file) // some commands write to relative paths
		cmd.Env = append(cmd.Environ(), "BENCHCTL_ARCHIVE="+file)
		out, err := cmd.CombinedOutput()
		if code := cmd.ProcessState.ExitCode(); code != command.Exit {
			t.Errorf("benchctl %q: exit code %d (error: %v), want %d\n%s", command.Args, code, err, command.Exit, out)
		}
	}
}

// withoutTimerRatios maps the hash of the derived table leads of 0.14.0 to its hash today. Two of its rows have
// no ratio any more, because a timer limited etcd's lock.
var withoutTimerRatios = map[string]string{
	"c888a38e9a1e8ca757dbf0dc8666312572295b9c6ce9f73cc9b7651b32822f87": "448b339965ae0268f9d7decd9d848758ee666d6cee70711b542723b3b8d99724",
}

// checkTables verifies an archive and compares the rows of its tables with the release's rows.
func (want releaseReadings) checkTables(t *testing.T, file string) {
	t.Run("verify", func(t *testing.T) { clitest.ArchiveOutput(t, file, "archive", "verify") })
	for name, table := range want.Tables {
		t.Run("table "+name, func(t *testing.T) {
			var lines []string
			query := table.SQL
			if name == "results" {
				// A run whose server ignored a setting is invalid on purpose, although 0.14.0 called it valid.
				query = strings.Replace(query, " invalid, ",
					" invalid and run_id not in (select id from runs where instr(warning_details, 'setting-ignored')) as invalid, ", 1)
			}
			for _, row := range clitest.QueryRows(t, file, query) {
				lines = append(lines, canonicalRow(t, row))
			}
			slices.Sort(lines)
			sum := fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(lines, "\n"))))
			if len(lines) != table.Count || sum != table.SHA256 && sum != withoutTimerRatios[table.SHA256] {
				t.Errorf("%s\ngot  %d rows with SHA-256 %s\nwant %d rows with SHA-256 %s", table.SQL, len(lines), sum, table.Count, table.SHA256)
			}
		})
	}
}

// check reads an archive with the current commands and compares the results with the
// release's results.
func (want releaseReadings) check(t *testing.T, file string) {
	want.checkTables(t, file)
	t.Run("every run is listed", func(t *testing.T) {
		var listed struct{ Runs []json.RawMessage }
		clitest.DecodeExact(t, clitest.ArchiveOutput(t, file, "runs", "--json"), &listed)
		if len(listed.Runs) != want.Tables["runs"].Count {
			t.Errorf("%d runs are listed, want %d", len(listed.Runs), want.Tables["runs"].Count)
		}
	})
	for i, query := range want.Queries {
		t.Run(fmt.Sprint("query ", i), func(t *testing.T) {
			rows := clitest.QueryRows(t, file, query.SQL)
			if diff := cmp.Diff(query.Rows, rows, cmpopts.EquateEmpty(), cmp.Comparer(sameNumber)); diff != "" {
				t.Errorf("%s\n(-release +now):\n%s", query.SQL, diff)
			}
		})
	}
	for _, wantRun := range want.Runs {
		id := fmt.Sprint(wantRun["id"])
		t.Run("run "+id, func(t *testing.T) {
			var got struct{ Runs []any }
			clitest.DecodeExact(t, clitest.ArchiveOutput(t, file, "show", id, "--json"), &got)
			if len(got.Runs) != 1 {
				t.Fatalf("show printed %d runs, want 1", len(got.Runs))
			}
			expectSuperset(t, "", got.Runs[0], wantRun)
		})
	}
}

// canonicalRow formats a row as Python's json.dumps does. The checksums in expected.json
// were computed over that form.
func canonicalRow(t *testing.T, row []any) string {
	t.Helper()
	values := make([]string, len(row))
	for i, value := range row {
		if number, ok := value.(json.Number); ok {
			values[i] = canonicalNumber(number)
			continue
		}
		var encoded, ascii strings.Builder
		encoder := json.NewEncoder(&encoded)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(value); err != nil {
			t.Fatal(err)
		}
		for _, unit := range utf16.Encode([]rune(strings.TrimSpace(encoded.String()))) {
			if unit <= '~' {
				ascii.WriteByte(byte(unit))
			} else {
				fmt.Fprintf(&ascii, `\u%04x`, unit)
			}
		}
		values[i] = ascii.String()
	}
	return "[" + strings.Join(values, ", ") + "]"
}

// canonicalNumber leaves integers exact and formats other numbers as Python does.
func canonicalNumber(number json.Number) string {
	value, err := number.Float64()
	if err != nil || !strings.ContainsAny(number.String(), ".eE") {
		return number.String()
	}
	if size := math.Abs(value); size != 0 && (size < 1e-4 || size >= 1e16) {
		return strconv.FormatFloat(value, 'e', -1, 64)
	}
	return strconv.FormatFloat(value, 'f', -1, 64)
}

// sameNumber compares integers exactly. Other numbers may differ by rounding, since a
// floating-point sum depends on the order of its terms.
func sameNumber(a, b json.Number) bool {
	if !strings.ContainsAny(a.String()+b.String(), ".eE") {
		return a == b
	}
	x, errA := a.Float64()
	y, errB := b.Float64()
	return errA == nil && errB == nil && math.Abs(x-y) <= 1e-14*max(math.Abs(x), math.Abs(y))
}

// expectSuperset checks that `got` equals `want`, except that objects in `got` may have
// extra members.
func expectSuperset(t *testing.T, path string, got, want any) {
	t.Helper()
	switch want := want.(type) {
	case map[string]any:
		object, _ := got.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if member, ok := object[name]; ok {
				expectSuperset(t, path+"."+name, member, want[name])
			} else {
				t.Errorf("%s.%s is missing", path, name)
			}
		}
	case []any:
		array, ok := got.([]any)
		if !ok || len(array) != len(want) {
			t.Errorf("%s = %v, want %v", path, got, want)
			return
		}
		for i := range want {
			expectSuperset(t, fmt.Sprintf("%s[%d]", path, i), array[i], want[i])
		}
	default:
		if !cmp.Equal(got, want, cmp.Comparer(sameNumber)) {
			t.Errorf("%s = %#v, want %#v", path, got, want)
		}
	}
}
