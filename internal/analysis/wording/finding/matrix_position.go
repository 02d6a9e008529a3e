package finding

import (
	"strconv"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// MatrixKeys are the keys of the dimensions of a matrix.
var MatrixKeys = [...]string{"store", "nodes", "threads"}

// Dimension is an index in [MatrixKeys].
type Dimension int

// The dimensions.
const (
	Stores Dimension = iota
	Nodes
	Threads
)

// Position holds a value for each dimension. An empty value matches all.
type Position [len(MatrixKeys)]string

// With returns the position with another value in one dimension.
func (p Position) With(dim Dimension, value string) Position {
	p[dim] = value
	return p
}

// Contains reports whether the position matches another.
func (p Position) Contains(other Position) bool {
	for i, value := range p {
		if value != "" && value != other[i] {
			return false
		}
	}
	return true
}

// Name returns a value of the dimension in words, such as "3 nodes".
func (dim Dimension) Name(value string) string {
	return selection.Name(MatrixKeys[dim:dim+1], []string{value})
}

// Place returns a phrase such as "on 1 node and 3 nodes".
func (dim Dimension) Place(values ...string) string {
	names := moreslices.Map(values, dim.Name)
	return [...]string{"for ", "on ", "with "}[dim] + List(names)
}

// Describe is like [Position.String], but can call the nodes voters, if a cluster has further members.
func (p Position) Describe(voters bool) string {
	nodes, err := strconv.Atoi(p[Nodes])
	if !voters || err != nil {
		return p.String()
	}
	return join(" ", Position{Stores: p[Stores]}.String(), "on "+format.Count(nodes, "voter"), Position{Threads: p[Threads]}.String())
}

// String returns a phrase such as "on 3 nodes with 16 threads".
func (p Position) String() (text string) {
	for i, value := range p {
		if value != "" {
			text += format.If(text != "", " ") + Dimension(i).Place(value)
		}
	}
	return text
}
