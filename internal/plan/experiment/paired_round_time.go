package experiment

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// RoundTime divides the wall time of a paired round.
type RoundTime struct {
	Deployment  time.Duration // starting plugins and nodes
	WarmUp      time.Duration
	Measurement time.Duration
}

// Describe attributes the rest of the total to sessions, verification, shutdown and archiving.
func (t RoundTime) Describe(total time.Duration) string {
	part := func(d time.Duration) string {
		return fmt.Sprintf("%s (%.0f %%)", format.Duration(d), 100*d.Seconds()/total.Seconds())
	}
	return fmt.Sprintf("the round took %s: deployment %s, warm-up %s, measurement %s, other %s", format.Duration(total),
		part(t.Deployment), part(t.WarmUp), part(t.Measurement), part(total-t.Deployment-t.WarmUp-t.Measurement))
}
