package historygate_test

import (
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/archive"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ historygate.AcceptanceSource = (*archive.Archive)(nil)
	_ historygate.InvocationSource = (*archive.Archive)(nil)
	_ historygate.SearchSource     = (*archive.Archive)(nil)
)
