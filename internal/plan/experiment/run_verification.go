package experiment

import "errors"

// ErrViolated matches the failure of a run in which the store lost or contradicted an
// acknowledged operation. The finding stands even if other runs pass.
var ErrViolated = errors.New("the store lost or contradicted an acknowledged operation")
