package safety_test

import (
"context"
"errors"
"slices"
"strings"
"testing"

"github.com/benchctl/benchctl/core/driver"
"github.com/benchctl/benchctl/internal/loadgen/protocol"
"github.com/benchctl/benchctl/internal/model/record"
"github.com/benchctl/benchctl/internal/plan/design"
"github.com/benchctl/benchctl/internal/plan/experiment"
"github.com/benchctl/benchctl/internal/plan/safety"
"github.com/benchctl/benchctl/internal/text/usererr"
)


func TestParseStorageLimit(t *testing.T) {
	for text, want := range map[string]int64{"2GiB": 2 << 30, "30MB": 30e6, "1.5 KiB": 1536, "0": 0, "0MB": 0, "-1MB": 0, "100": 0, "1e30GB": 0, "much": 0} {
		if got, err := safety.ParseStorageLimit(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("%s: %d, %v", text, got, err)
		}
	}
}
