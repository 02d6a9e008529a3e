package host

import (
	"context"

	"github.com/benchctl/benchctl/internal/deploy/freespace"
)

func (l *local) FreeSpace(_ context.Context, dir string) (freespace.Reading, error) {
	return freespace.Here(dir)
}
