package runs_test

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// leakCheck runs benchctl in one directory, and fails if a password appears.
type leakCheck struct {
	*testing.T
	dir, archive string
	received     string // outside dir
}

func newLeakCheck(t *testing.T) leakCheck {
	c := leakCheck{T: t, dir: t.TempDir(), received: filepath.Join(t.TempDir(), "received")}
	c.archive = filepath.Join(c.dir, "a.db")
	c.write(filepath.Join(c.dir, "w.yaml"), "name: w\nversion: 1\nsummary: test\nsource: test\nkeys: {space: thread}\nvalues: {size: 8}\n"+
		"phases:\n  - {name: create, mix: {create: 1}, ops: 20}\n  - {name: set, mix: {set: 1}, ops: 20}\n")
	return c
}

func (c leakCheck) write(path, text string) {
	c.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		c.Fatal(err)
	}
}

func (c leakCheck) search(where string, data []byte) {
	c.Helper()
	if at := bytes.Index(data, []byte(teststores.Marked)); at >= 0 {
		c.Errorf("%s has a password: %q", where, data[max(at-100, 0):min(at+40, len(data))])
	}
}

// run returns the output of benchctl. In its arguments and environment, PW stands for [teststores.Marked].
func (c leakCheck) run(code int, env []string, args ...string) string {
	c.Helper()
	mark := func(words []string) (all []string) {
		for _, word := range words {
			all = append(all, strings.ReplaceAll(word, "PW", teststores.Marked))
		}
		return all
	}
	s := clitest.StartIn(c.T, c.dir, mark(env), c.archive, mark(args)...)
	got, output := s.Wait(), s.Stdout.String()+s.Stderr.String()
	if got != code {
		c.Errorf("%q: exit code %d, want %d:\n%s", args, got, code, output)
	}
	c.search(fmt.Sprintf("the output of %q", args), []byte(output))
	return output
}

func (c leakCheck) expectReceived(want string) {
	c.Helper()
	if got, err := os.ReadFile(c.received); string(got) != strings.ReplaceAll(want, "PW", teststores.Marked) {
		c.Errorf("received %q (%v), want %q", got, err, want)
	}
}

// display shows and exports the archive in every way, and searches the results.
func (c leakCheck) display() {
	c.Helper()
	for _, command := range []string{
		"runs", "runs --json", "show 1", "show 1 --json", "show last", "show last --json", "report", "report --json", "report -o report",
		"compare --by experiment", "plot all -o charts", "archive verify", "export --format csv", "export --format jsonl",
		"export --format openmetrics", "export -o runs.parquet",
		"export invalid:true,false --format benchfmt", "export invalid:true,false --format hdrlog", "export invalid:true,false --format perfdash",
	} {
		c.run(0, nil, strings.Fields(command)...)
	}
	address := clitest.Served(c.T, c.archive)
	const bySecret = "compare?by=env.PGPASSWORD" // masked values are all alike, so they form no sides
	for _, page := range []string{
		"", "runs", "experiments", "experiments/1", "experiments/2", "runs/1", "runs/2", "runs/3", "runs/4", "compare", "compare?by=experiment", bySecret,
		"charts", "runs?filter=env.PGPASSWORD", "charts/throughput", "files/report.html", "complete?select=env.PGPASSWORD:", "plugins", "live",
	} {
		want := http.StatusOK
		if page == bySecret {
			want = http.StatusBadRequest
		}
		response, err := http.Get(address + page)
		if err != nil {
			c.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		if err = errors.Join(err, response.Body.Close()); err != nil || response.StatusCode != want {
			c.Errorf("page /%s: %s, want %d: %v", page, response.Status, want, err)
		}
		if page == bySecret && !bytes.Contains(body, []byte("no sides to compare")) {
			c.Errorf("page /%s is refused for another reason:\n%s", page, body)
		}
		c.search("page /"+page, body)
	}
}

// searchFiles searches all files, except those whose names begin with `except`.
func (c leakCheck) searchFiles(except string) {
	c.Helper()
	err := filepath.WalkDir(c.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || except != "" && strings.HasPrefix(path, except) {
			return err
		}
		data, err := os.ReadFile(path)
		c.search(path, data)
		return err
	})
	if err != nil {
		c.Fatal(err)
	}
}

// age puts a password wherever the archive has a mask, as older releases did.
func (c leakCheck) age() {
	c.Helper()
	db, err := sql.Open("sqlite3", c.archive)
	if err != nil {
		c.Fatal(err)
	}
	defer db.Close()
	statements := `update runs set seal = null; update experiments set plan = replace(plan, '{"version":9', '{"version":1');`
	for column := range strings.FieldsSeq("experiments.plan experiments.command runs.setup runs.guarantees runs.labels runs.error runs.warnings runs.warning_details events.detail failures.error") {
		table, name, _ := strings.Cut(column, ".")
		statements += fmt.Sprintf("update %s set %s = replace(%[2]s, '%s', '%s');", table, name, secret.Mask, teststores.Marked)
	}
	if _, err := db.Exec(statements); err != nil {
		c.Fatal(err)
	}
}

func TestDeclaredSecretsStaySecret(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	c := newLeakCheck(t)
	file := filepath.Join(t.TempDir(), "e.yaml")
	c.write(file, "name: e\nstores: [indiscreet]\nthreads: 1\nworkloads: ["+filepath.Join(c.dir, "w.yaml")+"]\n"+
		"setups: [{name: a, nodes: 1, options: {indiscreet.flag.unlock: "+teststores.Marked+"-option}}]\n")
	c.run(cmdenv.ExitFailed, nil, "run", file, "-v", "--env", "RECEIVED="+c.received, "--env", "SALT=PW-env")
	c.write(c.received, "")
	c.run(0, []string{"BENCHCTL_SECRET_INDISCREET_FLAG_UNLOCK=PW-option", "SALT=PW-env"}, "run", "--resume", "1", "-v")
	c.expectReceived("PW-option PW-env")
	c.searchFiles("")
}

func TestSecretsStaySecret(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	c := newLeakCheck(t)
	env := []string{"PGPASSWORD=PW-env", "BENCHCTL_INDISCREET_CREDENTIALS=bench:PW-login"}
	args := []string{"run", "w.yaml", "--store", "indiscreet", "--threads", "1", "-v", "--env", "RECEIVED=" + c.received,
		"--env", "PGPASSWORD", "--env=API_TOKEN=PW-token", "--env", "JAVA_TOOL_OPTIONS=-ea -Dx.password=PW-tool", "--env", "DATABASE_URL=postgres://u:PW-url@db/k",
		"--option", "indiscreet.flag.requirepass=PW-flag", "--option", "indiscreet.jvm-flags=-Dssl.keyStore.password=PW-jvm --requirepass PW-word",
		"--endpoints", "kv://db/k?password=PW-query&a=b", "--label", "deploy-token=PW-label"}
	const all = "PW-env PW-token PW-tool PW-url PW-login PW-flag PW-jvm PW-word PW-query"
	c.run(cmdenv.ExitFailed, env, args...)

	// Resuming needs every secret again, and names the variables.
	c.write(c.received, "")
	again := []string{"PGPASSWORD=PW-env", "API_TOKEN=PW-token", "JAVA_TOOL_OPTIONS=-ea -Dx.password=PW-tool", "DATABASE_URL=postgres://u:PW-url@db/k",
		"BENCHCTL_SECRET_INDISCREET_FLAG_REQUIREPASS=PW-flag", "BENCHCTL_SECRET_INDISCREET_ENDPOINT1=PW-query",
		"BENCHCTL_SECRET_INDISCREET_JVM_FLAGS=-Dssl.keyStore.password=PW-jvm --requirepass PW-word"}
	refusal := c.run(cmdenv.ExitUsage, []string{"PGPASSWORD=", "API_TOKEN=" + secret.Mask, "JAVA_TOOL_OPTIONS=-Dx.password=PW-tool", "DATABASE_URL="}, "run", "--resume", "1")
	for _, variable := range again {
		if name, _, _ := strings.Cut(variable, "="); !strings.Contains(refusal, "$"+name+" ") {
			t.Errorf("the refusal does not name %s: %s", name, refusal)
		}
	}
	c.expectReceived("")
	c.run(0, env, append(args, "--dry-run")...)
	c.run(0, env, append(args, "--dry-run", "--json")...)
	c.run(0, append(again, env[1]), "run", "--resume", "1", "--dry-run", "--json")
	c.write(c.received, "")
	c.run(0, append(again, env[1]), "run", "--resume", "1", "-v", "--plot", "run.svg")
	c.expectReceived(all)
	c.run(0, nil, "run", "--resume", "1") // nothing is missing, so no secret is needed

	// An experiment file, in which two setups have different passwords.
	file := filepath.Join(t.TempDir(), "e.yaml")
	c.write(file, strings.ReplaceAll(`name: e # PGPASSWORD: PW-comment
stores: [indiscreet]
threads: 1
repeat: 1
labels: {api-key: "PW-file-label"}
workloads: [`+filepath.Join(c.dir, "w.yaml")+`]
setups:
  - {name: a, nodes: 1, env: {PGPASSWORD: PW-a, RECEIVED: "`+c.received+`"}}
  - name: b
    nodes: 1
    env:
      RECEIVED: "`+c.received+`"
      PGPASSWORD: >-
        PW-b
`, "PW", teststores.Marked))
	if err := os.Remove(c.received); err != nil {
		t.Fatal(err)
	}
	c.run(cmdenv.ExitFailed, nil, "run", file)
	c.write(c.received, "")
	c.run(cmdenv.ExitUsage, []string{"PGPASSWORD=PW-first"}, "run", "--resume", "2")
	c.run(0, []string{"PGPASSWORD=PW-first", "BENCHCTL_SECRET_PGPASSWORD_2=PW-second"}, "run", "--resume", "2")
	c.expectReceived("PW-second")

	// A server's log.
	log := c.run(cmdenv.ExitFailed, nil, "run", "w.yaml", "--store", "talkative", "--nodes", "1", "--env", "PGPASSWORD=PW-server", "--env", "RECEIVED="+c.received)
	c.expectReceived("PW-server")
	if !strings.Contains(log, "server got "+secret.Mask) {
		t.Errorf("the server's log is missing: %s", log)
	}

	// An experiment to resume after the archive has aged.
	if err := os.Remove(c.received); err != nil {
		t.Fatal(err)
	}
	c.run(cmdenv.ExitFailed, nil, "run", "w.yaml", "--store", "indiscreet", "--nodes", "1", "--env", "PGPASSWORD=PW-old", "--env", "RECEIVED="+c.received)
	c.display()
	c.searchFiles("")

	c.age()
	before, err := os.ReadFile(c.archive)
	if err != nil {
		t.Fatal(err)
	}
	c.display()
	if after, err := os.ReadFile(c.archive); !bytes.Equal(before, after) {
		t.Errorf("displaying changed the old archive (%v)", err)
	}
	c.write(c.received, "")
	c.run(0, []string{"PGPASSWORD="}, "run", "--resume", "4", "-v")
	c.expectReceived("PW")
	c.searchFiles(c.archive)
}

func TestRefusalsDoNotRepeatSecrets(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	c := newLeakCheck(t)
	for _, args := range []string{
		"run --store etcd --endpoints 127.0.0.1:1 --option etcd.credentials=bench:PW",
		"run --store kine --endpoints postgres://127.0.0.1:1/k?password=PW",
		"run --store kine --endpoints postgres://u:PW@127.0.0.1:1/k",
		"run --option password=PW", "run --env 1PASSWORD=PW", "run --env PGPASSWORD:PW", "run --password=PW", "run --nodes redis://:PW@h",
		"run read-write PGPASSWORD=PW", "run --env PGPASSWORD=" + secret.Mask,
	} {
		c.run(cmdenv.ExitUsage, nil, strings.Fields(args)...)
	}
	c.run(0, nil, "plugin", "describe", "etcd", "--endpoints", "127.0.0.1:1", "--option", "etcd.credentials=bench:PW")
	for _, setup := range []string{
		"env:\n      A: b\n     PGPASSWORD: PW" + strings.Repeat("-long", 40), "env: {PGPASSWORD: 'a' PW}", "env: PGPASSWORD=PW", "env:\n      PGPASSWORD:PW",
		"options: {etcd.flag.password: [PW, PW]}", "endpoints: {etcd: ['h:1?token=PW', 'H:1?token=PW']}",
	} {
		file := filepath.Join(t.TempDir(), "e.yaml")
		c.write(file, "name: e\nstores: [etcd]\nworkloads: [read-write]\nsetups:\n  - "+strings.ReplaceAll(setup, "PW", teststores.Marked)+"\n")
		c.run(cmdenv.ExitWorkload, nil, "run", file)
	}
	c.searchFiles("")
}

func TestRunsThatDifferInASecretAreOneSeries(t *testing.T) {
	t.Parallel()
	c := newLeakCheck(t)
	for _, password := range []string{"1", "memory"} { // neither may change the rest of the output
		output := c.run(0, nil, "run", "w.yaml", "--store", "memory", "--nodes", "1", "--threads", "1", "--env", "PGPASSWORD="+password, "--json")
		if !strings.Contains(output, "run 1 of 1") || !strings.Contains(output, `"store": "memory"`) {
			t.Errorf("the password %q changed the output:\n%s", password, output)
		}
	}
	(&clitest.Process{T: t, Bin: clitest.Installed(t), Archive: c.archive}).Expect("select count(*), count(distinct setup), count(distinct guarantees), min(setup ->> '$.env.PGPASSWORD') from runs", "2,1,1,"+secret.Mask)
}
