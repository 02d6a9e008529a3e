package conformance_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// TestFailureIsVisualized checks that the page shows the reason for the failure and the
// operations, for both ordinary and non-linearizable histories.
func TestFailureIsVisualized(t *testing.T) {
	t.Parallel()
	for broken, want := range map[fault][]string{
		"creates what is present": {"create", "create of a present key succeeded", `create \"2\" → ok`},
		"serves stale reads":      {"consistency", "no order of its operations explains", `"PartialLinearizations":[[`, `get → \"`},
		"does not say what it is": {"guarantees"},
	} {
		result := drivertest.Results(t, wholeDriver(broken), driver.Setup{}, want[0])[0]
		path := filepath.Join(t.TempDir(), "history.html")
		if err := result.Draw(path); err != nil {
			t.Fatal(err)
		}
		page, err := os.ReadFile(path)
		if len(want) == 1 {
			if err == nil || result.Picture != "" {
				t.Errorf("%s: %s was drawn, and no operation tells of it", broken, result.Picture)
			}
			continue
		}
		for _, text := range want {
			if err != nil || !strings.Contains(string(page), text) || result.Picture != path {
				t.Errorf("%s: the page lacks %s (%v)", broken, text, err)
			}
		}
	}
}
