//go:build !short

package benchmarks_test

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// BenchmarkReading measures the commands that read the manual's experiments. It runs them in this process, so
// that -cpuprofile works.
func BenchmarkReading(b *testing.B) {
	archive := clitest.UnpackArchive(b, "archives/both-suites-4-repeated.db.gz")
	for name, command := range map[string]string{
		"page":        "report -o " + filepath.Join(b.TempDir(), "review"),
		"report":      "report",
		"history":     "history",
		"experiments": "experiments",
	} {
		b.Run(name, func(b *testing.B) {
			args := append(strings.Fields(command), "--archive", archive)
			for b.Loop() {
				code := cli.Run(b.Context(), cmdenv.Environment{Args: args, Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }})
				if code != cmdenv.ExitDone {
					b.Fatalf("exit code %d", code)
				}
			}
		})
	}
}
