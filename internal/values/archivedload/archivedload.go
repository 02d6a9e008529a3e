// Package archivedload lets the archive read the load of an archived workload without linking a YAML parser. A program
// that links core/workload has a reader. In any other program, no workload can be read.
package archivedload

import (
	"errors"

	"github.com/benchctl/benchctl/core/load"
)

// Reader returns the load that an archived definition has with some parameters.
type Reader func(name, source, sha256 string, params map[string]string) (*load.Load, error)

var registered Reader

// Register sets the reader. It must be called during initialization.
func Register(r Reader) { registered = r }

// Read calls the registered reader.
func Read(name, source, sha256 string, params map[string]string) (*load.Load, error) {
	if registered == nil {
		return nil, errors.New("this program cannot read workloads")
	}
	return registered(name, source, sha256, params)
}
