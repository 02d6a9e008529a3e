package plugin

import (
	"context"
	"errors"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// prober holds the probe and the library's clients of the failover in progress.
type prober struct {
	mu      sync.Mutex
	probe   *failover.Probe
	library *failover.Libraries
}

// await serves one of the probe's conditions. ProbeWritten waits for a write. ProbeClosed closes the probe, and
// ProbeOpened replaces it with a new one.
func (p *prober) await(ctx context.Context, d driver.Driver, c protocol.Condition, setup driver.Setup, leader string) (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c == protocol.ProbeWritten {
		if p.probe == nil {
			return errors.New("the probe is not open")
		}
		if p.library != nil {
			p.library.LeaderFailed(leader)
		}
		return p.probe.AwaitWrite(ctx)
	}
	if p.probe != nil {
		err = p.probe.Close()
		p.probe = nil
	}
	if c == protocol.ProbeOpened {
		p.probe, err = failover.Open(ctx, d, setup, leader)
	}
	return err
}
