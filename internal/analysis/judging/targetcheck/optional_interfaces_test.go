package targetcheck_test

import (
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/archive"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ targetcheck.EvidenceSource = (*archive.Archive)(nil)
)
