package driver

import "time"

// ReconnectPause is the longest time that a session waits between two connection attempts.
// All drivers must follow the same policy, so that outage times reflect the stores and not
// their client libraries:
//
//   - A session whose connection is refused or closed tries the next endpoint. It never
//     pauses for longer than ReconnectPause, and does not back off.
//   - A session whose operation times out sends its next operation to the next endpoint,
//     because a paused or partitioned node does not close its connections.
//   - In both cases the session stays alive in the store, with its ephemeral keys and
//     watches.
//   - The failed operation is reported, not retried.
const ReconnectPause = 20 * time.Millisecond
