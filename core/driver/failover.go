package driver

import "time"

// ReconnectPause is the longest time that a session waits between two connection attempts.
// For outage times to compare stores and not their client libraries, all drivers must
// follow the same policy:
//
//   - A session whose connection is refused or closed tries the next endpoint. It never
//     pauses for longer than ReconnectPause, and does not back off.
//   - A session whose operation times out sends its next operation to the next endpoint,
//     because a paused or partitioned node does not close its connections.
//   - Neither ends the session in the store: its ephemeral keys and watches remain.
//   - The failed operation is reported, not retried.
const ReconnectPause = 20 * time.Millisecond
