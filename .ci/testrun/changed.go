package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// repeatChanged runs the tests that differ between a commit and the working tree, in rounds.
func (r *runner) repeatChanged(ctx context.Context, commit string, patterns []string) error {
	if r.rounds < 1 {
		return fmt.Errorf("invalid number of rounds %d", r.rounds)
	}
	began := time.Now()
	jobs, err := r.changedJobs(ctx, commit, patterns)
	if err != nil {
		return err
	}
	if len(jobs) == 0 {
		fmt.Fprintf(r.out, "No test has changed since %s.\n", commit)
		return nil
	}
	for _, j := range jobs {
		fmt.Fprintf(r.out, "%s: %s\n", j.Dir, strings.Join(j.tests, " "))
	}
	if err := r.buildAll(ctx, jobs); err != nil {
		return err
	}
	var all []result
	for round := 1; round <= r.rounds; round++ {
		results, err := r.runRound(ctx, jobs, round)
		if err == nil && !r.onlyShort {
			results, err = r.runQuiet(ctx, results)
		}
		if err != nil {
			return err
		}
		all = append(all, results...)
	}
	return summarize(r.out, all, time.Since(began), r.onlyShort, false)
}

// runRound runs the jobs once. In even rounds, two busy loops compete with them for the CPUs.
func (r *runner) runRound(ctx context.Context, jobs []job, round int) ([]result, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	note := ""
	if round%2 == 0 {
		note = ", with two busy loops"
		go spin(ctx)
		go spin(ctx)
	}
	fmt.Fprintf(r.out, "\nRound %d of %d%s\n", round, r.rounds, note)
	return r.runAll(ctx, jobs)
}

func spin(ctx context.Context) {
	for ctx.Err() == nil {
		continue
	}
}

// changedJobs returns a job for each package that has new or changed tests.
func (r *runner) changedJobs(ctx context.Context, commit string, patterns []string) ([]job, error) {
	old, err := committedTests(ctx, commit)
	if err != nil {
		return nil, err
	}
	tracked, err := output(ctx, "git", "diff", "-z", "--name-only", "--no-renames", "--diff-filter=d", commit, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := output(ctx, "git", "ls-files", "-z", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	var flags []string
	if r.onlyShort {
		flags = append(flags, shortTag)
	}
	pkgs, err := list(ctx, patterns, flags...)
	if err != nil {
		return nil, err
	}
	var jobs []job
	for file := range strings.SplitSeq(tracked+untracked, "\x00") {
		i := slices.IndexFunc(pkgs, func(p pkg) bool { return p.runs(file) })
		if i < 0 {
			continue
		}
		tests, err := readTests(file)
		if err != nil {
			return nil, err
		}
		for _, test := range tests {
			if !slices.Contains(old[filepath.Dir(file)], test) {
				jobs = addTest(jobs, job{pkg: pkgs[i], race: r.races(pkgs[i]), short: r.onlyShort}, test.name)
			}
		}
	}
	return jobs, nil
}

// committedTests returns a commit's tests by directory, from the files that have since been
// changed or deleted.
func committedTests(ctx context.Context, commit string) (map[string][]testSource, error) {
	files, err := output(ctx, "git", "diff", "-z", "--name-only", "--no-renames", "--diff-filter=a", commit, "--")
	if err != nil {
		return nil, err
	}
	byDir := map[string][]testSource{}
	for file := range strings.SplitSeq(files, "\x00") {
		if !isScript(file) && !strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := output(ctx, "git", "show", commit+":"+file)
		if err != nil {
			return nil, err
		}
		tests, err := parseTests(file, text)
		if err != nil {
			return nil, fmt.Errorf("read commit %s: %w", commit, err)
		}
		dir := filepath.Dir(file)
		byDir[dir] = append(byDir[dir], tests...)
	}
	return byDir, nil
}

func isScript(file string) bool {
	return isEndToEnd(file) && filepath.Ext(file) == ".txtar"
}

// runs reports whether the package's test binary runs the tests in a file.
func (p pkg) runs(file string) bool {
	if isScript(file) {
		return p.Dir+"/testdata" == filepath.Dir(file)
	}
	return filepath.Dir(file) == p.Dir && slices.Contains(p.files(), filepath.Base(file))
}
