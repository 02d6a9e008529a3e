// Package manyruns generates an archive with thousands of runs, for benchmarks. It
// simulates a year of experiments on three stores, with 1, 3 and 5 nodes and 1, 10 and 50
// threads.
//
//	go run internal/testing/manyruns/main.go -runs 10000 -o many.db
//
// One run of each combination is written normally, with random samples. The other runs are
// copies whose results have day-to-day noise. The copies have no samples, so the archive
// takes only seconds to generate, but it fails `benchctl archive verify`.
//
// The flag -samples adds a final run with that many samples, in which ten threads read and
// write. The flag -labels gives the runs of each experiment their own label `build`.
package manyruns

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
)

// Write creates the archive at output. If samples is positive, it adds a final run
// with that many samples.
func Write(ctx context.Context, output string, runs, samples int, seed uint64) error {
	if output == "" {
		return errors.New("name the archive to create with -o FILE")
	}
	if _, err := os.Stat(output); err == nil {
		return fmt.Errorf("%s already exists: remove it or name another file with -o", output)
	}
	rng := rand.New(rand.NewPCG(seed, 1))
	originals, err := writeOriginals(ctx, output, rng)
	if err != nil {
		return err
	}
	if err := writeCopies(ctx, output, rng, originals, runs-len(originals)); err != nil || samples == 0 {
		return err
	}
	return writeLong(ctx, output, rng, originals[len(originals)-1], samples)
}

// Label gives the runs of each experiment their own value of the label `build`, as a nightly job
// would.
func Label(ctx context.Context, path string) error {
	db, err := sql.Open("sqlite3", "file:"+path+"?mode=rw&_synchronous=off")
	if err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, "update runs set labels = json_object('build', 'b' || experiment)")
	return errors.Join(err, db.Close())
}
