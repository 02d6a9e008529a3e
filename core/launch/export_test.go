package launch

import (
	"testing"
	"time"
)

// WithoutDescriptors has plugins run as copies, until the function that it returns is
// called.
func WithoutDescriptors() (back func()) {
	before := byDescriptor
	byDescriptor = false
	return func() { byDescriptor = before }
}

// AllowLogs lets plugins log so many bytes at once while a test lasts.
func AllowLogs(t testing.TB, bytes int) {
	burst, second := logBurst, logSecond
	logBurst, logSecond = bytes, 0
	t.Cleanup(func() { logBurst, logSecond = burst, second })
}

// AwaitCrashes gives a process so long to end after its connection while a test lasts.
func AwaitCrashes(t testing.TB, within time.Duration) {
	before := crashTimeout
	crashTimeout = within
	t.Cleanup(func() { crashTimeout = before })
}
