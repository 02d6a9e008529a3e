// Command testrun runs the tests in two tiers, each test once, and summarises what was
// skipped. The Makefile calls it from the root of the module.
//
//	testrun [flags] short [packages]     the tests that need only Go and a C compiler
//	testrun [flags] rest                 the tests that the last short run skipped
//	testrun [flags] new COMMIT packages  the tests that changed since a commit, repeatedly
//
// Tests choose their tier themselves, through internal/testing/testenv. Those that need a quiet machine run
// at the end, one at a time. .ci/parts.txt divides the second tier into parts.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

const partsFile = ".ci/parts.txt"

func main() {
	r := &runner{dir: filepath.Join(".tools", "test"), partsFile: partsFile, out: os.Stdout}
	race := flag.String("race", "", "`packages` to test with the race detector")
	strict := flag.Bool("strict", false, "fail if the rest tier skips any test but those that need Doozer's server")
	flag.StringVar(&r.cover, "cover", "", "write coverage data to this `directory`")
	flag.StringVar(&r.part, "part", "", "limit rest to the tests of this `part`, and short to their packages")
	flag.IntVar(&r.atOnce, "p", 0, "`number` of packages to test concurrently (default: by tier)")
	flag.IntVar(&r.rounds, "rounds", 10, "`number` of times that new runs each test")
	flag.BoolVar(&r.onlyShort, "short", false, "limit new to the short tier")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := r.tier(ctx, flag.Args(), strings.Fields(*race), *strict)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "testrun:", err)
		os.Exit(1)
	}
}

// tier runs the tier that args name and prints its summary.
func (r *runner) tier(ctx context.Context, args, race []string, strict bool) error {
	var err error
	r.racing, err = list(ctx, race)
	if err != nil {
		return err
	}
	if len(args) > 2 && args[0] == "new" {
		return r.repeatChanged(ctx, args[1], args[2:])
	}
	if len(args) == 0 || args[0] != "short" && args[0] != "rest" {
		return errors.New("usage: testrun [flags] short [packages] | rest | new COMMIT packages")
	}
	r.rules, err = readPartition(r.partsFile)
	if err != nil {
		return err
	}
	if r.part != "" && !slices.Contains(r.rules.names(), r.part) {
		return fmt.Errorf("unknown part %s; the parts are: %s", r.part, strings.Join(r.rules.names(), " "))
	}
	began := time.Now()
	name := args[0]
	short := name == "short"
	var results []result
	if short {
		results, err = r.shortTier(ctx, args[1:])
	} else {
		name = cmp.Or(r.part, name)
		results, err = r.fullTier(ctx)
	}
	if err != nil {
		return err
	}
	saved := saveTimes(filepath.Join(r.dir, name+"-times.tsv"), results)
	return errors.Join(summarize(r.out, results, time.Since(began), short, strict && !short), saved)
}

func (r *runner) skippedFile() string { return filepath.Join(r.dir, "skipped.json") }

// shortTier runs the short tier, and records the tests that it skipped.
func (r *runner) shortTier(ctx context.Context, patterns []string) ([]result, error) {
	if r.part != "" {
		all, err := list(ctx, patterns)
		if err != nil {
			return nil, err
		}
		patterns, err = r.rules.packagesOf(r.part, all)
		if err != nil {
			return nil, err
		}
	}
	results, err := r.short(ctx, patterns)
	if err != nil {
		return nil, err
	}
	return results, save(r.skippedFile(), results)
}

// fullTier runs the recorded tests, or those of one part.
func (r *runner) fullTier(ctx context.Context) ([]result, error) {
	skipped, err := load(r.skippedFile())
	if err != nil {
		return nil, err
	}
	if r.part != "" {
		skipped, r.omitted, err = r.rules.narrow(r.part, skipped)
		if err != nil {
			return nil, err
		}
		if len(skipped) == 0 {
			return nil, fmt.Errorf("the last `make test` skipped no test of the part %s", r.part)
		}
	}
	return r.rest(ctx, skipped)
}
