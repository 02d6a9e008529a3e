package launch_test

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Each example in core/protocol/README.md must decode as its type with no unknown fields.
func TestProtocolDocExamples(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("core/protocol/README.md"))
	if err != nil {
		t.Fatal(err)
	}
	kinds := map[string]func() any{
		"description": func() any { return new(protocol.Description) },
		"setup":       func() any { return new(driver.Setup) },
		"guarantees":  func() any { return new(driver.Guarantees) },
		"places":      func() any { return new([]driver.Place) },
		"nodes":       func() any { return new([]driver.Node) },
		"workload":    func() any { return new(load.Load) },
	}
	seen := map[string]bool{}
	examples := regexp.MustCompile("(?s)```json (\\w+)\n(.*?)```").FindAllSubmatch(page, -1)
	for _, example := range examples {
		kind := string(example[1])
		empty, known := kinds[kind]
		if !known {
			t.Errorf("an example of %q", kind)
			continue
		}
		seen[kind] = true
		document := empty()
		decoder := json.NewDecoder(bytes.NewReader(example[2]))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(document); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
		if l, ok := document.(*load.Load); ok {
			if err := l.Validate(); err != nil {
				t.Errorf("workload: %v", err)
			}
		}
	}
	if len(seen) != len(kinds) {
		t.Errorf("examples of %v, want one of each kind", seen)
	}
}
