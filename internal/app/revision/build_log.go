package revision

import (
	"bufio"
	"errors"
	"io"
	"math"
	"os"

	"github.com/benchctl/benchctl/internal/text/secret"
)

// createUnlinked returns a file without a name, so that nothing of it remains after a crash.
func createUnlinked(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, "output")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// copyMasked copies a build's output to its log, without the secrets.
func copyMasked(log io.Writer, output io.ReaderAt, secrets *secret.Set) error {
	from, to := bufio.NewReader(io.NewSectionReader(output, 0, math.MaxInt64)), bufio.NewWriter(log)
	for {
		line, err := from.ReadString('\n')
		to.WriteString(secrets.HideKnown(line))
		if errors.Is(err, io.EOF) {
			return to.Flush()
		} else if err != nil {
			return err
		}
	}
}

// lastLogLine returns the end of a build's output, which usually names the cause of a failure.
func lastLogLine(log *os.File) string {
	const limit = 300
	info, err := log.Stat()
	if err != nil {
		return ""
	}
	tail, _ := io.ReadAll(io.NewSectionReader(log, max(0, info.Size()-limit), limit))
	return lastLine(string(tail))
}
