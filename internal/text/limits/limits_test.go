package limits

import (
	"errors"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestMessages(t *testing.T) {
	size, span := Limit{"file size", 1 << 20, Bytes}, Limit{"duration", int64(48 * time.Hour), Nanoseconds}
	for want, err := range map[string]error{
		"file size exceeds the limit of 1 MiB":                           size.Exceeded(),
		"file size is 1,048,577 bytes, which exceeds the limit of 1 MiB": size.Check(1<<20 + 1),
		"duration is 49 h, which exceeds the limit of 2 days":            span.Check(int64(49 * time.Hour)),
		"duration is 48h0m1s, which exceeds the limit of 2 days":         span.Check(span.Max + int64(time.Second)),
		"number of runs is 100,001, which exceeds the limit of 100,000":  Runs.Check(100_001),
	} {
		if _, ok := errors.AsType[*Error](err); !ok || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if err := size.Check(size.Max); err != nil {
		t.Errorf("the maximum itself is rejected: %v", err)
	}
}

func TestDocsListEveryLimit(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/reference/limits.md"))
	if err != nil {
		t.Fatal(err)
	}
	documented := map[string]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| ([^|]+) \| (\d[^|]*) \|`).FindAllStringSubmatch(string(page), -1) {
		documented[row[1]] = row[2]
	}
	for _, l := range All() {
		if documented[l.Name] != l.String() {
			t.Errorf("docs/reference/limits.md needs the row | %s | %s | … |, and has %q", l.Name, l, documented[l.Name])
		}
		delete(documented, l.Name)
	}
	for name := range documented {
		t.Errorf("docs/reference/limits.md lists %q, which is not in this package", name)
	}
}
