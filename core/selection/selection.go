// Package selection parses the expressions that select runs. docs/reference/selections.md has their syntax.
package selection

import "github.com/benchctl/benchctl/internal/workload/selection"

// Expression selects runs.
type Expression = selection.Expression

// Parse parses an expression such as "store:etcd threads:10".
func Parse(text string) (*Expression, error) { return selection.Parse(text) }
