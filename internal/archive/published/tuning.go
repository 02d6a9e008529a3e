package published

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/storename"
)

// UntunedElection returns a store's own default election timeout if its bundled driver deploys another, and
// otherwise 0. A run records only the timeout that it had.
func UntunedElection(store string) time.Duration {
	if storename.Driver(store) == "consul" {
		return 5 * time.Second
	}
	return 0
}
