package dimension

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestInvalidLimitsAreRejected(t *testing.T) {
	for d, texts := range map[*Dimension][]string{
		NodeCPU:    {"0", "0m", "-1", "1e4", "500M", "0.5 cores", "0.0505", "10m", "2000", "NaN"},
		NodeMemory: {"0", "0MiB", "256", "256m", "1g", "5000K", "4000000", "1e99", "-1GiB", "1KiB", "99999999999TiB", "MiB"},
	} {
		for _, text := range texts {
			value, err := d.Parse(text)
			if err == nil {
				t.Errorf("%s accepts %q as %q", d.Key, text, value)
			}
		}
	}
}

func TestMemoryLimitsMeanTheSameAsInAPod(t *testing.T) {
	for text, want := range map[string]string{
		"256M": "256MB", "1G": "1GB", "1.5G": "1500MB", "5000k": "5MB", "1T": "1000GB", "268435456": "256MiB", "129e6": "129MB", "128974848": "123MiB",
	} {
		got, err := NodeMemory.Parse(text)
		if got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %s", text, got, err, want)
		}
	}
	_, err := NodeMemory.Parse("256m")
	if err == nil || !strings.Contains(err.Error(), "m means thousandths of a byte") {
		t.Errorf("256m: got %v", err)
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
