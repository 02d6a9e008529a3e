package answers_test

import (
	"bytes"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// deckOf writes a report, checks the layout of all its slides, and returns their texts by the file's stem.
func deckOf(t *testing.T, dir, archive string, args ...string) map[string][]string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	args = slices.Concat([]string{"report", "-o", dir, "--archive", archive}, args)
	cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }}) // a verdict sets the exit code
	written := regexp.MustCompile(`(?m)^wrote (.*)`).FindAllStringSubmatch(stderr.String(), -1)
	if len(written) != 2 || filepath.Base(written[0][1]) != "index.html" || filepath.Base(written[1][1]) != "slides.pdf" {
		t.Fatalf("the output should name the page and the deck:\n%s", &stderr)
	}
	files, err := filepath.Glob(filepath.Join(dir, "slides", "*.svg"))
	testenv.Must(t, err)
	deck := map[string][]string{}
	for _, file := range files {
		svg, err := os.ReadFile(file)
		testenv.Must(t, err)
		name := strings.TrimSuffix(filepath.Base(file), ".svg")
		check := slidetest.Check
		if strings.HasPrefix(name, "review") {
			check = slidetest.CheckFinding
		}
		deck[name] = check(t, name, svg)
	}
	return deck
}

func TestLawADeckCanBeShownAsItIs(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const longName = "/production-cluster-in-eu-west-behind-the-proxy"
	const violation = `update runs set state = 'failed', error = 'read-back violated' where id = (select max(id) from runs where experiment = 9);
		update verdicts set result = 'violated' where run_id = (select max(id) from runs where experiment = 9)`
	renamed := fmt.Sprintf(`update runs set store = store || '%s';
		update experiments set plan = replace(replace(plan, '"store":"etcd"', '"store":"etcd%[1]s"'), '"store":"zookeeper"', '"store":"zookeeper%[1]s"')`, longName)
	for name, c := range map[string]struct{ change, args, title string }{
		"both suites":     {"", "", "etcd and ZooKeeper meet the target"},
		"one store":       {"", "9,10 store:etcd", "etcd meets the target"},
		"two versions":    {"", "6", "inconclusive"},
		"four listed":     {"", "5,6,9,10", "meet the target"},
		"interrupted":     {"", "7", ""},
		"long names":      {renamed, "9,10", ""},
		"a missed target": {"", "10 --require p50<1ms", "No store meets the target"},
		"a violation":     {violation, "9,10", "violated a guarantee"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := clitest.ReleaseArchive(t, "5cb01816")
			changeArchive(t, file, c.change)
			first := deckOf(t, t.TempDir(), file, strings.Fields(c.args)...)["review"]
			if len(first) == 0 || !strings.Contains(first[0], c.title) && (!strings.HasPrefix(first[0], "Recommended: ") || !slidetest.Contains(first, c.title)) {
				t.Errorf("the first slide is %q, want the title %q", first, c.title)
			}
		})
	}
}

func TestTheDeckBeginsWithTheTarget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := bothSuites(t)
	dir := t.TempDir()
	deck := deckOf(t, dir, archive)
	first := deck["review"]
	isSpeed := func(text string) bool { return strings.HasPrefix(text, "writes/s") }
	if slices.Index(first, "meets p99 < 50 ms") > slices.IndexFunc(first, isSpeed) || !slidetest.Contains(first, "What if the leader goes silent?") || slidetest.Contains(first, "Warning") {
		t.Errorf("the first slide is %q", first)
	}
	clitest.ExpectMentions(t, strings.Join(slices.Concat(first, deck["method"]), " "), "measured once at 200 requests/s", "loopback")
	clitest.ExpectMentions(t, strings.Join(deck["method"], " "), "Local reads can be stale", "Go clients", "quota-backend-bytes=8 GiB", "maxClientCnxns=0")
	clitest.ExpectMentions(t, strings.Join(deck["failover"], " "), "need keepalive", "of the requests fail", "of no service")
	pdf, err := os.ReadFile(filepath.Join(dir, "slides.pdf"))
	testenv.Must(t, err)
	pages := len(regexp.MustCompile(`/Type /Page\s`).FindAll(pdf, -1))
	if pages != len(deck) || !bytes.Contains(pdf, []byte("/ToUnicode")) {
		t.Errorf("the PDF has %d pages for %d slides, or no text", pages, len(deck))
	}
	markdown, err := os.ReadFile(filepath.Join(dir, "report.md"))
	testenv.Must(t, err)
	prose := regexp.MustCompile(`(?m)^(\||!\[|<!--).*$`).ReplaceAllString(string(markdown), "")
	words := len(strings.Fields(prose))
	if words > 500 {
		t.Errorf("report.md has %d words outside its tables", words)
	}
}

func TestAReportRemovesThePagesThatASlideNoLongerHas(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/fsync-matrix.db.gz")
	dir := t.TempDir()
	changeArchive(t, archive, "update runs set store = store || '/production-cluster-in-eu-west' where store = 'etcd'")
	if deckOf(t, dir, archive, "--slides", "latency")["latency-part2"] == nil {
		t.Fatal("three operations of a store with a long name fit one slide")
	}
	if deckOf(t, dir, archive, "op:set", "--slides", "latency")["latency-part2"] != nil {
		t.Error("the page of an earlier report is left")
	}
	if deckOf(t, dir, clitest.UnpackArchive(t, "archives/sizing-1.db.gz"))["latency"] != nil || deckOf(t, dir, archive)["target"] != nil {
		t.Error("a slide of another kind of experiment is left")
	}
}

func TestADeckShowsOnlyTheSelectedRuns(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, c := range []struct{ selection, absent, slides, onFirst string }{
		{"store:zookeeper", "etcd", "target failover replication threads latency", "writes/s, 3 shared connections"},
		{"store:etcd nodes:3", "ZooKeeper", "target failover stores", "writes/s"},
		{"experiment:1 store:etcd nodes:3", "threads, connections", "stores", "etcd"},
		{"experiment:1 option.connections:3", "64 connections", "stores", "3 shared connections"},
		{"nodes:5", "3 nodes", "target headroom", "(heap=512m)"},
	} {
		t.Run(c.selection, func(t *testing.T) {
			t.Parallel()
			deck := deckOf(t, t.TempDir(), bothSuites(t), c.selection)
			for name, texts := range deck {
				if slidetest.Contains(texts, c.absent) {
					t.Errorf("%s mentions %s: %q", name, c.absent, texts)
				}
			}
			for name := range strings.FieldsSeq(c.slides) {
				if deck[name] == nil {
					t.Errorf("the deck lacks %s", name)
				}
			}
			clitest.ExpectMentions(t, strings.Join(deck["review"], " "), c.onFirst)
		})
	}
}

func TestTwoBuildsHaveTheSameNamesOnEverySlide(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	deck := deckOf(t, t.TempDir(), clitest.ReleaseArchive(t, "5cb01816"), "6")
	for name, texts := range deck {
		if !slices.Contains(texts, "etcd 3.4.23") || slidetest.Contains(texts, "etcd/old") {
			t.Errorf("%s has %q", name, texts)
		}
	}
	if strings.Count(strings.Join(deck["features"], " "), "built by the driver") != 2 {
		t.Errorf("the builds differ in their features: %q", deck["features"])
	}
}

// etcd's clients were watched for 10 s, and ZooKeeper's needed 11.7 s.
func TestTheFailoverSlideBlamesNoStoreForATimeThatItsRivalExceeds(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	texts := deckOf(t, t.TempDir(), clitest.ReleaseArchive(t, "5cb01816"), "10")["failover"]
	if !slidetest.Contains(texts, "not within 10 s") || strings.Contains(texts[0], "10 s") {
		t.Errorf("the slide has %q", texts)
	}
}

func TestACaveatStaysOnItsSlide(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, selection := range []string{"6", "9,10"} {
		deck := deckOf(t, t.TempDir(), clitest.ReleaseArchive(t, "5cb01816"), selection)
		clitest.ExpectMentions(t, strings.Join(deck["stores"], " "), "Some phases ran for under 1 s")
		if slidetest.Contains(deck["method"], "ran for under 1 s") {
			t.Errorf("%s: the method repeats the caveat: %q", selection, deck["method"])
		}
	}
}

func TestAValueJustBelowItsTargetStandsBeyondTheLine(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	deckOf(t, dir, clitest.ReleaseArchive(t, "5cb01816"), "10", "--require", "p50<8ms")
	svg, err := os.ReadFile(filepath.Join(dir, "slides", "target.svg"))
	testenv.Must(t, err)
	position := func(pattern string) float64 {
		found := regexp.MustCompile(pattern).FindSubmatch(svg)
		if found == nil {
			t.Fatalf("nothing matches %s", pattern)
		}
		x, err := strconv.ParseFloat(string(found[1]), 64)
		testenv.Must(t, err)
		return x
	}
	line := position(`<path d="M([\d.]+),[^>]*dasharray`)
	near := position(`<text x="([\d.]+)"[^>]*>7\.80`)
	far := position(`<text x="([\d.]+)"[^>]*>5\.24`)
	if near < line || far > line {
		t.Errorf("the values begin at %g and %g, and the line is at %g", far, near, line)
	}
}

// namesInOrder returns the slides of a deck by the numbers that they bear.
func namesInOrder(t *testing.T, dir string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "slides", "*.svg"))
	testenv.Must(t, err)
	names := make([]string, len(files)+1)
	for _, file := range files {
		svg, err := os.ReadFile(file)
		testenv.Must(t, err)
		number := 0
		found := regexp.MustCompile(`in_deck[^\d]+number[^\d]+(\d+)`).FindStringSubmatch(html.UnescapeString(string(svg)))
		if found != nil {
			number, err = strconv.Atoi(found[1])
			testenv.Must(t, err)
		}
		names[number] = strings.TrimSuffix(filepath.Base(file), ".svg")
	}
	return strings.TrimSpace(strings.Join(names[1:], " "))
}

func TestADeckFollowsTheTypedOrder(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for args, want := range map[string]string{
		"4,10,3":                             "review put-then-get target failover features method", // 3 and 4 ask the same question
		"9,6,3":                              "review stores stores-6 put-then-get features method",
		"10":                                 "target headroom failover review features method",
		"3,10 --slides failover,review":      "failover review",
		"3,10 --slides target,stores,review": "target stores review",
	} {
		dir := t.TempDir()
		deckOf(t, dir, clitest.ReleaseArchive(t, "5cb01816"), strings.Fields(args)...)
		got := namesInOrder(t, dir)
		if got != want {
			t.Errorf("%s has the slides %q, want %q", args, got, want)
		}
	}
}

func TestRunsWithAFaultHaveASlideOfTheirOwn(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.ReleaseArchive(t, "5cb01816")
	changeArchive(t, file, `insert into faults (run_id, fault, phase, action, target, nodes, injected_ns, outage_ns)
		select id, 0, 'writes', 'kill', 'leader', '["node-1"]', 1, 2000000000 from runs where experiment = 3 order by id limit 4`)
	dir := t.TempDir()
	deckOf(t, dir, file, "3")
	for name, want := range map[string]int{"put-then-get": 8, "put-then-get-3": 4} {
		drawn, err := present.ReadChart(filepath.Join(dir, "slides", name+".svg"))
		testenv.Must(t, err)
		if len(drawn.Runs) != want {
			t.Errorf("%s has %d runs, want %d", name, len(drawn.Runs), want)
		}
	}
}
