// Package lawtest checks properties with the same inputs in every run, and generates such inputs.
package lawtest

import (
	"flag"
	"strconv"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// given holds the names of the flags on the command line.
var given = sync.OnceValue(func() map[string]bool {
	names := map[string]bool{}
	flag.Visit(func(f *flag.Flag) { names[f.Name] = true })
	return names
})

// Check checks a law on a number of inputs. The flags -rapid.seed and -rapid.checks explore others.
// The test must not be parallel, because rapid is configured through global flags.
func Check(t *testing.T, inputs int, law func(*rapid.T)) {
	t.Helper()
	if testing.Short() {
		inputs *= 5 // rapid checks only a fifth in short mode
	}
	for name, value := range map[string]string{"rapid.seed": "1", "rapid.nofailfile": "true", "rapid.checks": strconv.Itoa(inputs)} {
		if given()[name] {
			continue
		}
		testenv.Must(t, flag.Set(name, value))
	}
	rapid.Check(t, law)
}
