package finding

import (
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// KeptLock is a result in which a store left every lock with its dead holder.
type KeptLock struct {
	On     string        // the series, if there are several
	Silent bool          // the holders went silent, and did not crash
	Limit  time.Duration // for how long the waiters waited
}

func (k KeptLock) String() string {
	holder := "crashed"
	if k.Silent {
		holder = "silent"
	}
	return "a " + holder + " holder's lock is not taken over within " + format.ExactDuration(k.Limit) + prefix(" on ", k.On)
}

// NotWithin stands in place of a time that is only known to exceed a limit.
func NotWithin(limit time.Duration) string { return "not within " + format.ExactDuration(limit) }
