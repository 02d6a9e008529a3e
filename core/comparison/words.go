package comparison

import (
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

func list(words []string) string { return finding.List(words) }

func joinNames(names ...string) string {
	return phrase.JoinNames(names...)
}

// joinFew joins names, truncating a long list.
func joinFew(names []string, between string) string {
	return phrase.JoinFew(names, between)
}
