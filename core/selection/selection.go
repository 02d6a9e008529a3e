// Package selection parses the expressions that select runs.
package selection

import "github.com/benchctl/benchctl/internal/workload/selection"

// Expression selects runs.
type Expression = selection.Expression

// Parse parses an expression such as "store:etcd threads:10".
func Parse(text string) (*Expression, error) { return selection.Parse(text) }
