//go:build ignore

// This is the command line of package manyruns. The build constraint keeps it out of
// `go install ./...`; name the file to build or run it.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"

	"github.com/benchctl/benchctl/internal/testing/manyruns"
)

func main() {
	runs := flag.Int("runs", 10_000, "`NUMBER` of runs")
	output := flag.String("o", "", "the archive `FILE` to create")
	samples := flag.Int("samples", 0, "`NUMBER` of samples of one more run")
	seed := flag.Uint64("seed", 1, "`NUMBER` that seeds the generated results")
	labels := flag.Bool("labels", false, "label the runs of each experiment with a build")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := manyruns.Write(ctx, *output, *runs, *samples, *seed)
	if err == nil && *labels {
		err = manyruns.Label(ctx, *output)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "manyruns:", err)
		os.Exit(1)
	}
}
