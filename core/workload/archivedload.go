package workload

import (
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/internal/values/archivedload"
)

func init() { archivedload.Register(readArchivedLoad) }

func readArchivedLoad(name, source, sha256 string, params map[string]string) (*load.Load, error) {
	d, err := ParseArchived(name, source, sha256)
	if err != nil {
		return nil, err
	}
	l, _, err := d.Bind(params)
	return l, err
}
