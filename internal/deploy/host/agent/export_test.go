package agent

import (
	"testing"
	"time"
)

// Hurry shortens the silence timeout for the duration of a test.
func Hurry(t *testing.T, most time.Duration) {
	silence = most
	t.Cleanup(func() { silence = Silence })
}
