// Command testrun runs the tests in two tiers, each test once, and summarises what was
// skipped. The Makefile calls it from the root of the module.
//
//	testrun [flags] short [packages]     the tests that need only Go and a C compiler
//	testrun [flags] rest                 the tests that the last short run skipped
//	testrun [flags] new COMMIT packages  the tests that changed since a commit, repeatedly
//
// Tests choose their tier themselves, through internal/testing/testenv. Those that need a quiet machine run
// at the end, one at a time.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

func main() {
	r := &runner{dir: filepath.Join(".tools", "test"), out: os.Stdout}
	race := flag.String("race", "", "`packages` to test with the race detector")
	strict := flag.Bool("strict", false, "fail if the rest tier skips any test but those that need Doozer's server")
	flag.StringVar(&r.cover, "cover", "", "write coverage data to this `directory`")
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
	began := time.Now()
	short := args[0] == "short"
	skipped := filepath.Join(r.dir, "skipped.json")
	var results []result
	if short {
		results, err = r.short(ctx, args[1:])
		if err == nil {
			err = save(skipped, results)
		}
	} else if results, err = load(skipped); err == nil {
		results, err = r.rest(ctx, results)
	}
	if err != nil {
		return err
	}
	saved := saveTimes(filepath.Join(r.dir, args[0]+"-times.tsv"), results)
	return errors.Join(summarize(r.out, results, time.Since(began), short, strict && !short), saved)
}
