package gate_test

import "time"

// The expected dates must not depend on the machine's time zone.
func init() { time.Local = time.UTC }
