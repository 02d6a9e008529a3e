package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// pkg is a package with tests, as go list describes it. Dir is relative to the working
// directory, so that a list of skipped tests is also valid in another checkout.
type pkg struct {
	ImportPath, Dir           string
	TestGoFiles, XTestGoFiles []string
	// Untagged says that shortTag omits none of the package's files. A binary records its build
	// tags, so only one that is built without the tag serves both tiers.
	Untagged bool
}

func (p pkg) files() []string { return slices.Concat(p.TestGoFiles, p.XTestGoFiles) }

// endToEnd holds the packages whose tests run whole commands. The TestScripts of each runs its testdata/*.txtar.
const endToEnd = "internal/e2e/"

func isEndToEnd(path string) bool { return strings.HasPrefix(path, endToEnd) }

// shortTag omits the test files that are constrained by `//go:build !short`.
const shortTag = "-tags=short"

// output runs a program and returns its standard output.
func output(ctx context.Context, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", program, args[0], err)
	}
	return string(out), nil
}

// list returns the packages with tests that match the patterns.
func list(ctx context.Context, patterns []string, flags ...string) ([]pkg, error) {
	if len(patterns) == 0 {
		return nil, nil
	}
	out, err := output(ctx, "go", slices.Concat([]string{"list", "-find", "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles"}, flags, patterns)...)
	if err != nil {
		return nil, err
	}
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	var all []pkg
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var p pkg
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if p.Dir, err = filepath.Rel(root, p.Dir); err != nil {
			return nil, err
		}
		if len(p.files()) > 0 {
			all = append(all, p)
		}
	}
	return all, nil
}

// job is one execution of a test binary.
type job struct {
	pkg
	tests   []string // empty for all
	race    bool
	short   bool
	cluster bool // run inside .ci/kubernetes
	quiet   bool // run one test at a time, with nothing else running
}

// concurrency returns how many packages run at once in the job's stage, and how many tests of each.
// The full tier keeps two cores busy with fewer tests, and more would starve its servers for seconds.
func (j job) concurrency() (packages, tests int) {
	switch {
	case j.quiet:
		return 1, 1
	case j.short:
		return 6, 8
	default:
		return 3, 5
	}
}

type runner struct {
	dir    string // keeps the test binaries, so that an unchanged one is not linked again
	cover  string
	atOnce int // packages at once, or 0 for the default of the stage
	racing []pkg

	partsFile string
	rules     partition
	part      string              // empty for all
	omitted   map[string][]string // the subtests that belong to other parts, by import path

	rounds    int  // how often changed tests run
	onlyShort bool // whether changed tests of the full tier are skipped

	test2json string // the path of that tool

	mu  sync.Mutex
	out io.Writer
}

func (r *runner) races(p pkg) bool {
	return slices.ContainsFunc(r.racing, func(other pkg) bool { return other.ImportPath == p.ImportPath })
}

// short runs the short tier of some packages.
func (r *runner) short(ctx context.Context, patterns []string) ([]result, error) {
	all, err := list(ctx, patterns)
	if err != nil {
		return nil, err
	}
	pkgs, err := list(ctx, patterns, shortTag)
	if err != nil {
		return nil, err
	}
	omitted, err := omittedTests(all, pkgs)
	if err != nil {
		return nil, err
	}
	var jobs []job
	for _, p := range pkgs {
		p.Untagged = slices.ContainsFunc(all, func(other pkg) bool {
			return other.ImportPath == p.ImportPath && slices.Equal(other.files(), p.files())
		})
		jobs = append(jobs, job{pkg: p, race: r.races(p), short: true})
	}
	ran, err := r.buildAndRun(ctx, jobs)
	return append(ran, omitted...), err
}

// omittedTests returns a skip for each test that is in all, but not in the compiled packages.
func omittedTests(all, compiled []pkg) ([]result, error) {
	files := map[string][]string{}
	for _, p := range compiled {
		files[p.ImportPath] = p.files()
	}
	var skips []result
	for _, p := range all {
		for _, file := range p.files() {
			if slices.Contains(files[p.ImportPath], file) {
				continue
			}
			tests, err := readTests(filepath.Join(p.Dir, file))
			if err != nil {
				return nil, err
			}
			for _, test := range tests {
				skips = append(skips, result{Package: p, Test: test.name, Action: "skip", Needs: testenv.FullBuild})
			}
		}
	}
	return skips, nil
}

// rest runs the tests that the short tier skipped.
func (r *runner) rest(ctx context.Context, skipped []result) ([]result, error) {
	var jobs []job
	var results []result
	noCluster := exec.CommandContext(ctx, ".ci/kubernetes", "--check").Run() != nil
	for _, result := range skipped {
		if result.Needs == testenv.QuietMachine || result.Needs == testenv.Kubernetes && noCluster {
			results = append(results, result)
			continue
		}
		jobs = addTest(jobs, job{pkg: result.Package, race: r.races(result.Package), cluster: result.Needs == testenv.Kubernetes}, result.Test)
	}
	ran, err := r.buildAndRun(ctx, jobs)
	if err != nil {
		return nil, err
	}
	return r.runQuiet(ctx, append(results, ran...))
}

// addTest adds a test to the job that is like j, or to j if there is none yet.
func addTest(jobs []job, j job, test string) []job {
	i := slices.IndexFunc(jobs, func(k job) bool { return k.ImportPath == j.ImportPath && k.cluster == j.cluster })
	if i < 0 {
		i, jobs = len(jobs), append(jobs, j)
	}
	jobs[i].tests = append(jobs[i].tests, test)
	return jobs
}

func (r *runner) buildAndRun(ctx context.Context, jobs []job) ([]result, error) {
	if err := r.buildAll(ctx, jobs); err != nil {
		return nil, err
	}
	return r.runAll(ctx, jobs)
}

// buildAll builds the test binaries of jobs that belong to one tier, and test2json.
func (r *runner) buildAll(ctx context.Context, jobs []job) error {
	// Starting it through `go tool` would check its sources again for every job.
	tool, err := output(ctx, "go", "tool", "-n", "test2json")
	r.test2json = strings.TrimSpace(tool)
	return errors.Join(err, r.build(ctx, jobs, false), r.build(ctx, jobs, true))
}

// runAll runs jobs that have been built.
func (r *runner) runAll(ctx context.Context, jobs []job) ([]result, error) {
	if len(jobs) == 0 {
		return nil, nil
	}
	packages, _ := jobs[0].concurrency()
	// The largest packages start first, so that no core is idle at the end.
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Compare(len(b.files()), len(a.files())) })
	byJob := make([][]result, len(jobs))
	var group errgroup.Group
	group.SetLimit(cmp.Or(r.atOnce, packages))
	// One package of end-to-end tests starts as many servers as the machine can carry, so they take turns.
	group.Go(func() (err error) {
		for i, j := range jobs {
			if isEndToEnd(j.Dir) && err == nil {
				byJob[i], err = r.runWhole(ctx, j)
			}
		}
		return err
	})
	for i, j := range jobs {
		if !isEndToEnd(j.Dir) {
			group.Go(func() (err error) {
				byJob[i], err = r.runWhole(ctx, j)
				return err
			})
		}
	}
	err := group.Wait()
	return slices.Concat(byJob...), err
}

// runWhole runs a job that has been built. Tests that decline the race detector then run without it.
func (r *runner) runWhole(ctx context.Context, j job) (all []result, err error) {
	results, err := r.run(ctx, j)
	plain := job{pkg: j.pkg, short: j.short, cluster: j.cluster}
	for _, res := range results {
		if res.Action == "skip" && res.Needs == testenv.NoRace {
			plain.tests = append(plain.tests, res.Test)
		} else {
			all = append(all, res)
		}
	}
	if err != nil || len(plain.tests) == 0 {
		return all, err
	}
	err = r.build(ctx, []job{plain}, false)
	if err != nil {
		return all, err
	}
	results, err = r.run(ctx, plain)
	return append(all, results...), err
}

// binaries returns the directory for a package's test binary. A binary has only its package's name,
// which both core and internal may use, so each top directory has its own.
func (r *runner) binaries(p pkg, race bool) string {
	name := "plain"
	if race {
		name = "race"
	}
	if r.cover != "" {
		name += "-cover"
	}
	top, _, _ := strings.Cut(p.Dir, "/")
	return filepath.Join(r.dir, name, top)
}

// build links the test binaries of the jobs with, or of those without, the race detector.
func (r *runner) build(ctx context.Context, jobs []job, race bool) error {
	tagged, untagged := map[string][]string{}, map[string][]string{}
	for _, j := range jobs {
		dir := r.binaries(j.pkg, race)
		switch {
		case j.race != race:
		case j.short && !j.Untagged:
			tagged[dir] = append(tagged[dir], j.ImportPath)
		case !slices.Contains(untagged[dir], j.ImportPath):
			untagged[dir] = append(untagged[dir], j.ImportPath)
		}
	}
	for dir, pkgs := range untagged {
		if err := r.link(ctx, dir, pkgs, race); err != nil {
			return err
		}
	}
	for dir, pkgs := range tagged {
		if err := r.link(ctx, dir, pkgs, race, shortTag); err != nil {
			return err
		}
	}
	return nil
}

// link builds the test binaries of some packages with one go command.
func (r *runner) link(ctx context.Context, dir string, pkgs []string, race bool, flags ...string) error {
	args := []string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-o", dir + "/"}
	if race {
		args = append(args, "-race")
	}
	if r.cover != "" {
		args = append(args, "-coverpkg=./...")
	}
	cmd := exec.CommandContext(ctx, "go", slices.Concat(args, flags, pkgs)...)
	// The compiler and the linker free little memory, so collecting garbage early only costs CPU time.
	cmd.Env = append([]string{"GOGC=off", "GOMEMLIMIT=1GiB"}, os.Environ()...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build the tests: %w\n%s", err, out)
	}
	return nil
}

// pattern is the argument of -run that selects exactly these tests and subtests.
func pattern(tests []string) string {
	var alternatives []string
	for _, test := range tests {
		levels := strings.Split(test, "/")
		for i, level := range levels {
			levels[i] = "^" + regexp.QuoteMeta(level) + "$"
		}
		alternatives = append(alternatives, strings.Join(levels, "/"))
	}
	return strings.Join(alternatives, "|")
}

func (r *runner) command(ctx context.Context, j job) (*exec.Cmd, error) {
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	binary := filepath.Join(root, r.binaries(j.pkg, j.race), path.Base(j.ImportPath)+".test")
	args := []string{r.test2json, "-t", binary, "-test.v=test2json", "-test.paniconexit0", "-test.timeout=90m"}
	stage := testenv.ParallelStage
	if j.quiet {
		stage = testenv.QuietStage
	}
	_, tests := j.concurrency()
	args = append(args, fmt.Sprintf("-test.parallel=%d", tests))
	if j.short {
		args = append(args, "-test.short")
	}
	if len(j.tests) > 0 {
		args = append(args, "-test.run="+pattern(j.tests))
	}
	if len(r.omitted[j.ImportPath]) > 0 {
		args = append(args, "-test.skip="+pattern(r.omitted[j.ImportPath]))
	}
	// By default every process built with the race detector sleeps for a second at exit.
	env := append(os.Environ(), "GORACE=atexit_sleep_ms=0", "PWD="+filepath.Join(root, j.Dir), testenv.StageVariable+"="+stage)
	env = append(env, "GOGC="+cmp.Or(os.Getenv("GOGC"), "400")) // most heaps are small, and would be collected constantly
	if r.cover != "" {
		args, env = append(args, "-test.gocoverdir="+r.cover), append(env, "GOCOVERDIR="+r.cover)
	}
	if j.cluster {
		args = append([]string{filepath.Join(root, ".ci", "kubernetes")}, args...)
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Env = j.Dir, env
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	return cmd, nil
}

// run executes a job, and prints a line for it after the output of the tests that failed.
func (r *runner) run(ctx context.Context, j job) ([]result, error) {
	cmd, err := r.command(ctx, j)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	events, exit := cmd.CombinedOutput()
	if ctx.Err() != nil || cmd.ProcessState == nil {
		return nil, cmp.Or(ctx.Err(), exit)
	}
	results := parse(j, events, exit)
	r.mu.Lock()
	defer r.mu.Unlock()
	verdict, note := "ok  ", ""
	for _, res := range results {
		if res.Action == "fail" {
			verdict = "FAIL"
			fmt.Fprint(r.out, res.Output)
		}
	}
	if j.race {
		note = ", race detector"
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	fmt.Fprintf(r.out, "%s\t%s\t%.1fs (%.1fs CPU%s)\n", verdict, j.ImportPath, time.Since(began).Seconds(), cpu.Seconds(), note)
	return results, nil
}
