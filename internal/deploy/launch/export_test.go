package launch

import (
	"testing"
	"time"
)

// WithoutDescriptors makes plugins run from copies until the returned function is called.
func WithoutDescriptors() (back func()) {
	before := byDescriptor
	byDescriptor = false
	return func() { byDescriptor = before }
}

// AllowLogs limits plugin logs to the given number of bytes for the duration of a test.
func AllowLogs(t testing.TB, bytes int) {
	burst, second := logBurst, logSecond
	logBurst, logSecond = bytes, 0
	t.Cleanup(func() { logBurst, logSecond = burst, second })
}

// AwaitCrashes sets crashTimeout for the duration of a test.
func AwaitCrashes(t testing.TB, within time.Duration) {
	before := crashTimeout
	crashTimeout = within
	t.Cleanup(func() { crashTimeout = before })
}

// ConnectWithin sets connectTimeout for the duration of a test.
func ConnectWithin(t testing.TB, within time.Duration) {
	connectTimeout = within
	t.Cleanup(func() { connectTimeout = 0 })
}
