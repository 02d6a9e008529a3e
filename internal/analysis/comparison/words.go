package comparison

import (
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/text/format"
)

func List(words []string) string { return finding.List(words) }

func JoinNames(names ...string) string {
	return format.JoinNames(names...)
}

// JoinFew joins names, truncating a long list.
func JoinFew(names []string, between string) string {
	return format.JoinFew(names, between)
}
