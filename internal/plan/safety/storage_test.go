package safety_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/plan/safety"
)

func TestParseStorageLimit(t *testing.T) {
	for text, want := range map[string]int64{"2GiB": 2 << 30, "30MB": 30e6, "1.5 KiB": 1536, "0": 0, "0MB": 0, "-1MB": 0, "100": 0, "1e30GB": 0, "much": 0} {
		if got, err := safety.ParseStorageLimit(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("%s: %d, %v", text, got, err)
		}
	}
}
