package rerun

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// Fingerprint identifies a command line apart from its labels, which change with every night of a job.
func Fingerprint(command string) string {
	hash := sha256.New()
	previous := ""
	for _, w := range word.FindAllString(command, -1) {
		if previous != "--label" && !strings.HasPrefix(strings.TrimLeft(w, "$'"), "--label") {
			fmt.Fprintln(hash, w)
		}
		previous = w
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil))
}
