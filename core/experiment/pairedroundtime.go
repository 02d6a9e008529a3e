package experiment

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/format"
)

// roundTime divides the wall time of a paired round.
type roundTime struct {
	deployment  time.Duration // starting plugins and nodes
	warmUp      time.Duration
	measurement time.Duration
}

// describe attributes the rest of the total to sessions, verification, shutdown and archiving.
func (t roundTime) describe(total time.Duration) string {
	part := func(d time.Duration) string {
		return fmt.Sprintf("%s (%.0f %%)", format.Duration(d), 100*d.Seconds()/total.Seconds())
	}
	return fmt.Sprintf("the round took %s: deployment %s, warm-up %s, measurement %s, other %s", format.Duration(total),
		part(t.deployment), part(t.warmUp), part(t.measurement), part(total-t.deployment-t.warmUp-t.measurement))
}
