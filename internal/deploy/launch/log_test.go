package launch

import (
	"errors"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
)

func TestLogOmitsOnlyTheComplaintAboutFrames(t *testing.T) {
	t.Parallel()
	for cause, want := range map[string]bool{
		"unknown server protocol: frames": false,
		"unknown server protocol: other":  true,
		"connection refused":              true,
	} {
		var out strings.Builder
		quiet{hclog.New(&hclog.LoggerOptions{Output: &out, Level: hclog.Debug})}.Error("client error", "error", errors.New(cause))
		if logged := strings.Contains(out.String(), cause); logged != want {
			t.Errorf("for %q, the log has %q", cause, out.String())
		}
	}
}
