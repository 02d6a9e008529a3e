package client

import (
	"math"
	"regexp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/model/record"
)

// maxWarningBytes is large enough for a message, a text and a value of maximum length.
const maxWarningBytes = 4 * maxText

var (
	warningCode = regexp.MustCompile(`^[a-z][a-z0-9-]{0,63}$`)
	severities  = []record.Severity{record.SeverityInvalid, record.SeverityCaution, record.SeverityNote}
	scopes      = []record.Scope{record.ScopeRun, record.ScopePhase, record.ScopeOperation, record.ScopeNode}
)

// checkWarnings validates the structured warnings. Unknown codes pass, because a plugin may be
// newer than benchctl.
func checkWarnings(e *driverpb.Finished) error {
	if len(e.WarningDetails) > len(e.Warnings) {
		return violationf("Finished has %d warning details for %d warnings", len(e.WarningDetails), len(e.Warnings))
	}
	for _, w := range e.WarningDetails {
		switch size := proto.Size(w); {
		case !warningCode.MatchString(w.Code):
			return violationf("Finished has a warning with the invalid code %.80q", w.Code)
		case !slices.Contains(severities, record.Severity(w.Severity)):
			return violationf("warning %s has the invalid severity %.80q", w.Code, w.Severity)
		case !slices.Contains(scopes, record.Scope(w.Scope)):
			return violationf("warning %s has the invalid scope %.80q", w.Code, w.Scope)
		case size > maxWarningBytes:
			return violationf("warning %s has %d bytes, more than %d", w.Code, size, maxWarningBytes)
		}
		for name, x := range w.Numbers {
			if math.IsNaN(x) || math.IsInf(x, 0) {
				return violationf("warning %s has the invalid value %v for %.80q", w.Code, x, name)
			}
		}
	}
	return nil
}
