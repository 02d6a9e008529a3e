package answers_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	_ "time/tzdata"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// importVersions imports 20 nights at the given time of day. The regression of the 13th has version 2.
func importVersions(t *testing.T, timeOfDay string) clitest.Shell {
	t.Helper()
	s := clitest.HistoryShell(t)
	importNights(t, s, "--archive unused.db", []string{"store_version"}, func(night int) []string { return []string{"12"[night/12:][:1]} })
	file := filepath.Join(s.Dir, "nights.csv")
	text, err := os.ReadFile(file)
	testenv.Must(t, err)
	text = regexp.MustCompile(`2026-11-\d\d`).ReplaceAll(text, []byte("${0}T"+timeOfDay+"Z"))
	testenv.Must(t, os.WriteFile(file, text, 0o600))
	s.Must(t, "benchctl import nights.csv")
	return s
}

func TestAPrintedDateSelectsItsNight(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ zone, timeOfDay, day, offset string }{
		{"UTC", "22:00:00", "13 Nov 2026", "UTC"},
		{"Asia/Tokyo", "22:00:00", "14 Nov 2026", "UTC+09:00"},
		{"Pacific/Honolulu", "02:00:00", "12 Nov 2026", "UTC-10:00"},
		{"America/New_York", "00:00:00", "13 Nov 2026", "UTC"}, // as a date without a time is archived
	} {
		t.Run(c.zone, func(t *testing.T) {
			t.Parallel()
			s := importVersions(t, c.timeOfDay)
			benchctl := clitest.ZoneVariable + "=" + c.zone + " benchctl "
			gate, _, code, err := s.Run(benchctl + "history --fail-on 'p99>+20%' --format markdown")
			if err != nil || code != cmdenv.ExitThreshold {
				t.Fatalf("exit code %d, %v:\n%s", code, err, gate)
			}
			clitest.ExpectMentions(t, gate, "since "+c.day, "Dates are in "+c.offset+".")
			night := s.Must(t, benchctl+"runs --json started:2026-11-13T"+c.timeOfDay+"Z")
			clitest.ExpectMentions(t, night, "2026-11-13T"+c.timeOfDay)
			listed := regexp.MustCompile(`2026-11-\d\d \d\d:\d\d:\d\d`).FindString(s.Must(t, benchctl+"runs run:25"))
			first := regexp.MustCompile(`2026-\d\d-\d\d \d\d:\d\d`).FindString(s.Must(t, benchctl+"experiments"))
			clitest.ExpectMentions(t, s.Must(t, benchctl+"runs --json started:'"+first+"'"), "2026-11-01T"+c.timeOfDay)
			for _, command := range []string{
				benchctl + "runs --json started:'" + c.day + "'",
				benchctl + "runs --json started:'" + listed + "'",
				"benchctl runs --json started:'" + c.day + " " + c.offset + "'",
			} {
				if got := s.Must(t, command); got != night {
					t.Errorf("%s selects\n%s\nwant\n%s", command, got, night)
				}
			}
			s.Must(t, benchctl+"plot throughput -o night.svg started:'"+c.day+"'")
			chart, err := os.ReadFile(filepath.Join(s.Dir, "night.svg"))
			testenv.Must(t, err)
			clitest.ExpectMentions(t, string(chart), "2026-11-"+c.day[:2]+" ("+c.offset+")")
		})
	}
}

func TestAGateSaysTheAgeOfOldResults(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := importVersions(t, "00:00:00")
	for command, want := range map[string]int{
		"history --fail-on 'p99>+80%'":                                                             cmdenv.ExitDone,
		"history --fail-on 'p99>+20%' --format markdown":                                           cmdenv.ExitThreshold,
		"compare --by store-version --vs 1 --fail-on 'p99>+80%' --accept durability,held-by,reads": cmdenv.ExitDone,
	} {
		for today, old := range map[string]bool{"2026-11-01": false, "2026-11-21": false, "2026-12-30": true} {
			stdout, stderr, code, err := s.Run(clitest.TodayVariable + "=" + today + " benchctl " + command)
			if err != nil || code != want || strings.Contains(stdout, "days old") != old || old && !strings.Contains(stdout, "40 days old") {
				t.Errorf("%s on %s exits with %d, want %d: %v\n%s%s", command, today, code, want, err, stdout, stderr)
			}
		}
	}
}
