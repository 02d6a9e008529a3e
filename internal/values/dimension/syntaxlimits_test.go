package dimension

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestInvalidLimitsAreRejected(t *testing.T) {
	for d, texts := range map[*Dimension][]string{
		NodeCPU:    {"0", "0m", "-1", "1e3", "500M", "0.5 cores", "0.0505", "10m", "2000", "NaN"},
		NodeMemory: {"0", "0MiB", "256", "256m", "256M", "1G", "-1GiB", "1KiB", "99999999999TiB", "MiB"},
	} {
		for _, text := range texts {
			value, err := d.Parse(text)
			if err == nil {
				t.Errorf("%s accepts %q as %q", d.Key, text, value)
			}
		}
	}
}

func TestDriversReadEveryNormalFormOfAMemoryLimit(t *testing.T) {
	for _, text := range []string{"256Mi", "1.5GiB", "2TiB", "1GB", "100MB", "4097KiB", "5000001B", None} {
		value, err := NodeMemory.Parse(text)
		got := driver.Setup{NodeMemory: value}.MemoryLimit()
		if err != nil || got != Bytes(text) {
			t.Errorf("%s has the normal form %q, which a driver reads as %d bytes: %v", text, value, got, err)
		}
	}
}

func TestNoLimitSortsLast(t *testing.T) {
	if NodeCPU.Compare("", "0.5") <= 0 || NodeMemory.Compare("1GiB", "") >= 0 || LogDir.Compare("", "/mnt") != 0 {
		t.Error("no limit must follow every limit, and other dimensions keep their order")
	}
}
