package usage_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// documented is a command line from the docs or a help text.
type documented struct{ at, line string }

var commandLine = regexp.MustCompile(`^(bin/)?benchctl [a-z-]`)

// commandLines returns the command lines in a page's code blocks, with continuation lines
// joined.
func commandLines(at, text string) []documented {
	var found []documented
	var open string // a command that continues on the next line
	fenced := false
	for line := range strings.SplitSeq(text, "\n") {
		code := strings.TrimSpace(line)
		if strings.HasPrefix(code, "```") {
			fenced = !fenced
			continue
		}
		switch {
		case open != "":
			open += "\n" + line
		case commandLine.MatchString(code) && (fenced || strings.HasPrefix(line, "  ")):
			open = code
		}
		if open == "" || strings.HasSuffix(open, `\`) || strings.Count(open, `"`)%2 != 0 || strings.Count(open, "'")%2 != 0 {
			continue
		}
		found = append(found, documented{at, open})
		open = ""
	}
	if open != "" {
		found = append(found, documented{at, open})
	}
	return found
}

// allDocumented returns the command lines in the docs and the help texts. The README has its own test.
func allDocumented(t *testing.T) []documented {
	t.Helper()
	var all []documented
	pages := []string{testenv.Path("CONTRIBUTING.md")}
	err := filepath.WalkDir(testenv.Path("docs"), func(path string, _ fs.DirEntry, err error) error {
		// The command reference repeats the help texts, whose command lines are added below.
		if strings.HasSuffix(path, ".md") && path != testenv.Path(referencePage) {
			pages = append(pages, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	// The lines build on each other, so their order must not depend on how pages are grouped.
	slices.SortStableFunc(pages[1:], func(a, b string) int { return strings.Compare(filepath.Base(a), filepath.Base(b)) })
	for _, path := range pages {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, commandLines(strings.TrimPrefix(path, testenv.Path(".")+"/"), string(text))...)
	}
	var look func(cmd *cobra.Command)
	look = func(cmd *cobra.Command) {
		all = append(all, commandLines(cmd.CommandPath()+" --help", cmd.Long+"\n"+cmd.Example)...)
		all = append(all, commandLines(cmd.CommandPath()+" -h", cli.BriefHelps[cmd.CommandPath()].Examples)...)
		for _, sub := range cmd.Commands() {
			look(sub)
		}
	}
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	look(root)
	return all
}

// redisBenchmarkOutput was printed by `redis-benchmark -c 50 -t set,get --csv` of Redis 7.0.15.
const redisBenchmarkOutput = `"test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms","p99_latency_ms","max_latency_ms"
"SET","6493.51","3.871","0.304","3.239","13.511","13.831","22.655"
"GET","8333.33","4.469","0.280","3.079","13.079","13.567","13.727"
`

// documentedShell returns a shell whose directory has everything that the docs refer to:
// bin/, the example files, and an archive with runs of each store that the docs select.
func documentedShell(t *testing.T) clitest.Shell {
	t.Helper()
	dir := t.TempDir()
	for name, to := range map[string]string{"bin": clitest.Installed(t), "plugins": testenv.Path("plugins")} {
		if to, err := filepath.Abs(to); err != nil || os.Symlink(to, filepath.Join(dir, name)) != nil {
			t.Fatal(name, err)
		}
	}
	example := regexp.MustCompile("(?s)```yaml\n(.*?)```")
	experiment := example.FindStringSubmatch(clitest.DocPage(t, "reference/experiments.md"))
	gates := example.FindAllStringSubmatch(clitest.DocPage(t, "guides/regressions.md"), -1)
	server := filepath.Join(dir, "bin", "benchctl-plugin-etcd") // any existing executable will do
	builds := regexp.MustCompile(`/opt/[a-z/-]+`).ReplaceAllString(gates[0][1], server)
	if err := os.Symlink(server, filepath.Join(dir, "doozerd")); err != nil { // a placeholder that is never started
		t.Fatal(err)
	}
	for _, name := range []string{"old/etcd", "new/etcd"} { // a gate needs the version to know the durability
		if err := os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\necho 'etcd Version: 3.6.0'\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	mine, err := os.ReadFile(testenv.Path("workloads/read-write.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"puts.yaml":       clitest.DocPage(t, "examples/puts.yaml"),
		"twins.yaml":      clitest.DocPage(t, "examples/twins.yaml"),
		"slowdown.yaml":   clitest.DocPage(t, "examples/slowdown.yaml"),
		"locks.yaml":      experiment[1],
		"mine.yaml":       string(mine),
		"results.csv":     "store,op,throughput\netcd,set,100\n",
		"tails.csv":       "store,op,throughput,tail\netcd,set,100,2.5\n",
		"redis.csv":       redisBenchmarkOutput,
		"experiment.yaml": gates[1][1],
		"builds.yaml":     builds,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=benchctl.db", "TMPDIR="+dir, "BENCHCTL_PLUGIN_PATH="+filepath.Join(dir, "plugins", "pymap"))}
	s.Must(t, "benchctl run latency-at-rate --nodes 3 --threads 2 --param rate=200 --param keys=10 --fault kill:leader@100ms --duration 1500ms --warmup 20ms --option raftembed.heartbeat=100ms --option raftembed.election=100ms")
	for _, name := range []string{"leader-kill --param down=50ms", "leader-pause --param pause=50ms"} {
		s.Must(t, "benchctl run "+name+" --nodes 3 --threads 2 --param keys=10 --duration 500ms --warmup 20ms --option raftembed.placement=processes")
	}
	const short = " --duration 20ms --warmup 20ms"
	s.Must(t, "benchctl run --nodes 1,3 --threads 1,10"+short)
	s.Must(t, "benchctl run read-write --param reads=0,50,100 --param keys=10 --threads 10 --label 'host=rack 7'"+short)
	s.Must(t, "benchctl run put-then-get --param keys=10 --nodes 1,3 --threads 2"+short)
	s.Must(t, "benchctl run put-get-mix --param reads=0,100 --param keys=10 --nodes 1 --threads 2"+short)
	// Selections by store work equally well on runs whose store was merely renamed.
	for _, store := range []string{"etcd", "zookeeper", "memory", "raftembed"} {
		s.Must(t, "benchctl run --nodes 1 --store memory"+short)
		s.Must(t, "benchctl run read-write --param reads=50 --param keys=10 --nodes 3"+short)
		s.Change(t, "update runs set store = '"+store+"', store_version = '3.6' where id > (select max(id) - 2 from runs)")
	}
	// Two builds of a store, on one node and on three.
	s.Must(t, "benchctl run --nodes 1,3 --threads 10 --repeat 2"+short)
	s.Change(t, `update runs set store = 'etcd', store_version = '3.6',
		labels = json_set(labels, '$.build', iif(repeat, 'b', 'a'), '$.setup', iif(repeat, 'new', 'release')) where id > (select max(id) - 4 from runs)`)
	for _, name := range []string{"release.db", "new.db", "builds.db", "nightly.db"} {
		s.Must(t, "cp benchctl.db "+name)
	}
	s.Must(t, "benchctl run --nodes 1 --threads 1 --store memory --repeat 12 --archive release.db"+short)
	s.Must(t, "benchctl plugin lock")
	return s
}

// TestDocumentedCommandLines executes every command line in the docs and help texts
// verbatim, through a shell. Lines that cannot run in full are checked as far as possible.
func TestDocumentedCommandLines(t *testing.T) {
	t.Parallel()
	// The lines build on each other, and some need installed programs.
	drivertest.Needs(t, zookeeper.Driver())
	testenv.NeedProgram(t, testenv.DuckDB, "duckdb")
	all := allDocumented(t)
	if len(all) < 40 {
		t.Fatalf("only %d command lines were found", len(all))
	}
	s := documentedShell(t)
	if t.Failed() {
		t.FailNow()
	}
	tried := map[string]bool{}
	for _, d := range all {
		if tried[d.line] {
			continue
		}
		tried[d.line] = true
		t.Run(d.at+": "+d.line, func(t *testing.T) { try(t, s, d.line) })
	}
}

var (
	synopsis       = regexp.MustCompile(`\[[A-Z-]|\b(NAME|FILE|DIR|SELECT|KIND|RUN|QUERY|EXPERIMENT)\b.*[…|\[]|…`)
	remoteFlags    = regexp.MustCompile(`--endpoints (https://)?a:|--node-hosts (ssh:n1|kube:)`) // hosts that exist only in the docs
	readersCluster = regexp.MustCompile(`--endpoints (\S*\.example\b|([\w/]+=)?https://127\.0\.0\.1:)`)
	checks         = regexp.MustCompile(`benchctl plugin check (.*)`)
	runs           = regexp.MustCompile(`benchctl run\b`)
	rerunsEtcd     = regexp.MustCompile(`rerun \d+ (--option etcd\.binary=)`)
	unjudgedGate   = regexp.MustCompile(`cannot be judged|too few results|cannot pass: not judged: `)
)

func try(t *testing.T, s clitest.Shell, line string) {
	switch {
	case readersCluster.MatchString(line): // never executed, because a real cluster may answer there
		checkSynopsis(t, s, line)
	case strings.Contains(line, "history accept"), strings.Contains(line, "history withdraw"): // need a failing gate
		_, stderr, code, err := s.Run(strings.Replace(line, "--reason REASON", "--reason intended", 1))
		if err != nil || code != cmdenv.ExitDone && !strings.Contains(stderr, "nothing to ") && !strings.Contains(stderr, "there is no acceptance") {
			t.Errorf("exits with %d, %v:\n%s", code, err, stderr)
		}
	case synopsis.MatchString(line):
		checkSynopsis(t, s, line)
	case strings.Contains(line, "benchctl bisect") && strings.Contains(line, "--repo"): // the repository exists only in the docs
		checkSynopsis(t, s, regexp.MustCompile(`bisect \S+`).ReplaceAllString(line, "bisect WORKLOAD"))
	case strings.Contains(line, "benchctl bisect"):
		s.Must(t, withoutComment(line)+" --dry-run")
	case strings.Contains(line, "hosts clean"): // the hosts exist only in the docs
		checkSynopsis(t, s, strings.ReplaceAll(line, "ssh:", "HOST:"))
	case strings.Contains(line, "plugin install"): // the files exist only in the docs
		checkSynopsis(t, s, regexp.MustCompile(` [^- ][^ ]*[./][^ ]*`).ReplaceAllString(line, " FILE"))
	case checks.MatchString(line):
		// The suite takes minutes. An invalid data directory stops the command right after
		// its arguments have been accepted.
		_, stderr, code, err := s.Run(checks.FindString(withoutComment(line)) + " --data-dir /dev/null/none")
		if err != nil || code != cmdenv.ExitDone && (code != cmdenv.ExitFailed || !strings.Contains(stderr, "--data-dir")) {
			t.Errorf("exits with %d, %v:\n%s", code, err, stderr)
		}
	case strings.Contains(line, "benchctl import"):
		s.Must(t, line+" --archive others.db") // use a separate archive, so that the newest run stays the same for other lines
	case strings.Contains(line, "benchctl profile"):
		s.Must(t, "benchctl run --store etcd --nodes 1 --profile cpu,heap --option etcd.heartbeat=10ms --option etcd.election=50ms --duration 50ms --warmup 20ms --archive profiled.db")
		s.Must(t, line+" --archive profiled.db")
	case rerunsEtcd.MatchString(line): // needs an experiment on etcd, and the other binary is a placeholder
		s.Must(t, "benchctl run --store etcd --nodes 1 --duration 50ms --warmup 20ms --archive rerun.db")
		s.Must(t, rerunsEtcd.ReplaceAllString(line, "rerun last $1")+" --dry-run --archive rerun.db")
	case strings.Contains(line, "plot grid"): // needs a sweep over two parameters
		if _, err := os.Stat(filepath.Join(s.Dir, "grid.db")); err != nil {
			s.Must(t, "benchctl run read-write --store etcd,memory --nodes 1 --threads 1 --param reads=20,80 --param size=10,100 --param keys=10"+
				" --option etcd.heartbeat=10ms --option etcd.election=50ms --duration 100ms --warmup 20ms --repeat 1 --archive grid.db")
		}
		s.Must(t, line+" --archive grid.db")
	case strings.Contains(line, "plot history --brief"), strings.Contains(line, "plot history --preset slide"): // needs a comparison that was repeated
		s.Must(t, line+" --archive "+clitest.UnpackArchive(t, "archives/invented-weeks.db.gz"))
	case strings.Contains(line, "| benchstat"):
		if out, err := exec.Command("go", "build", "-o", filepath.Join(s.Dir, "benchstat"), "golang.org/x/perf/cmd/benchstat").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		s.Must(t, strings.ReplaceAll(line, "| benchstat", "| ./benchstat"))
	case remoteFlags.MatchString(line):
		// An empty network namespace keeps the line away from real hosts with these names. The only
		// acceptable error is that they cannot be reached.
		const isolated = "KUBECONFIG=/dev/null unshare --map-root-user --net sh -c 'ip link set lo up && exec \"$@\"' sh "
		if _, _, code, err := s.Run(isolated + "true"); err != nil || code != cmdenv.ExitDone {
			checkSynopsis(t, s, line)
			return
		}
		_, stderr, code, err := s.Run(isolated + line + " --dry-run --ready-timeout 1s --timeout 1s")
		if err != nil || code == cmdenv.ExitUsage || code == cmdenv.ExitWorkload || code != cmdenv.ExitDone && !strings.Contains(stderr, "a:") && !strings.Contains(stderr, " cannot be reached by ssh") && !strings.Contains(stderr, "kubectl") {
			t.Errorf("exits with %d, %v:\n%s", code, err, stderr)
		}
	case strings.Contains(line, "benchctl suite run"): // a suite takes minutes
		if strings.Contains(line, ".libraries=") {
			clitest.NeedAdapters(t, "zookeeper", "java", "kazoo")
		}
		s.Must(t, withoutComment(line)+" --dry-run")
	case runs.MatchString(line):
		tryRun(t, s, line)
	case strings.Contains(line, "benchctl serve"):
		tryServe(t, s, line)
	case strings.Contains(line, "plot cost"):
		// The archived phases are too short to have resource usage samples.
		_, stderr, code, err := s.Run(line)
		if err != nil || code != cmdenv.ExitDone && !strings.Contains(stderr, "no phase covered a whole second") {
			t.Errorf("exits with %d, %v:\n%s", code, err, stderr)
		}
	case strings.Contains(line, "--fail-on"):
		// The only acceptable error is that the archive's few, short runs allow no verdict.
		_, stderr, code, err := s.Run(line)
		unjudged := unjudgedGate.MatchString(stderr)
		if err != nil || code != cmdenv.ExitFailed || !unjudged {
			t.Errorf("exits with %d, %v:\n%s", code, err, stderr)
		}
	default:
		s.Must(t, line)
	}
}

// tryServe runs a serve command on a free port until it prints its address.
func tryServe(t *testing.T, s clitest.Shell, line string) {
	line = strings.ReplaceAll(withoutComment(line), ":7070", ":0")
	if !strings.Contains(line, "--listen") {
		line += " --listen 127.0.0.1:0"
	}
	cmd := exec.Command("sh", "-c", "exec "+line)
	cmd.Dir, cmd.Env = s.Dir, s.Env
	said, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	first, err := bufio.NewReader(said).ReadString('\n')
	if err != nil || !strings.Contains(first, " is shown at http://") {
		t.Errorf("it says %q, %v", first, err)
	}
	if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil {
		t.Errorf("Ctrl-C ends it with %v", err)
	}
}

// withoutComment strips a trailing shell comment.
func withoutComment(line string) string {
	before, _, _ := strings.Cut(line, " #")
	return strings.TrimSpace(before)
}

// tryRun does a dry run of a run command. If the plan is small and its stores need nothing
// installed, it also executes the plan with short phases.
func tryRun(t *testing.T, s clitest.Shell, line string) {
	line = withoutComment(line)
	plan := s.Must(t, line+" --dry-run --json")
	var planned struct{ Runs []struct{ Store string } }
	if err := json.Unmarshal([]byte(plan), &planned); err != nil {
		t.Fatalf("%v:\n%s", err, plan)
	}
	if len(planned.Runs) > 4 || strings.Contains(line, "--dry-run") || strings.Contains(line, "find-max-rate") ||
		strings.Contains(line, "--fault") { // the fault would come after a shortened phase has ended
		return
	}
	for _, r := range planned.Runs {
		if r.Store != "raftembed" && r.Store != "memory" && r.Store != "mystore" {
			return
		}
	}
	if !strings.Contains(line, "--resume") {
		line += " --duration 50ms --warmup 50ms"
	}
	s.Must(t, line)
}

// checkSynopsis checks that the command and flags in a usage synopsis exist.
func checkSynopsis(t *testing.T, s clitest.Shell, line string) {
	words := regexp.MustCompile(`^(bin/)?benchctl( suite run|( [a-z]+)+)`).FindString(line)
	help := s.Must(t, words+" --help")
	if !strings.Contains(help, "Usage:\n  "+strings.TrimPrefix(words, "bin/")) {
		t.Errorf("%s is no command:\n%s", words, help)
	}
	for _, flag := range regexp.MustCompile(`[ \[]--?[a-z][a-z-]*`).FindAllString(strings.TrimPrefix(line, words), -1) {
		if !strings.Contains(help, " "+flag[1:]) {
			t.Errorf("%s has no flag %s", words, flag)
		}
	}
}
