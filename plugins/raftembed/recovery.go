package raftembed

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// AwaitWrite waits until a leader has committed the first entry of its term. Clients write only
// to the leader.
func (r *raftembed) AwaitWrite(ctx context.Context, setup driver.Setup, _ string) error {
	return r.client(setup).Ready(ctx)
}
