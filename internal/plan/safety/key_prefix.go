package safety

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// KeyPrefix returns the prefix of a run's keys. On an external cluster the prefix includes
// the current time and a random number, because runs of other archives have the same numbers
// and may start in the same second. Plugins recognize only hexadecimal
// digits after the hyphen.
func KeyPrefix(setup driver.Setup, run int64) string {
	if setup.External {
		return fmt.Sprintf("%s/%d-%08x%08x", setup.Root(), run, time.Now().Unix(), rand.Uint32())
	}
	return fmt.Sprintf("%s/%d", setup.Root(), run)
}
