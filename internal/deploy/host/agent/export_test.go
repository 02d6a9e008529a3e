package agent

import (
	"testing"
	"time"
)

// Hurry shortens the silence timeout for the duration of a test.
func Hurry(t *testing.T, maximum time.Duration) {
	silence = maximum
	t.Cleanup(func() { silence = Silence })
}
