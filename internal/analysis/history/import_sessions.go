package history

import "time"

// sessionGap is the pause after which imported runs belong to another session. Most tools give
// each repeat its own timestamp.
const sessionGap = time.Hour

// StartsSession reports whether an imported run belongs to another session than the run before it.
func StartsSession(previous, started time.Time) bool { return started.Sub(previous) >= sessionGap }
