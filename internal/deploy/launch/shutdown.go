package launch

import "time"

const (
	closeTimeout = 5 * time.Second
	endTimeout   = 2 * time.Second // time for a plugin without an engine to notice that it should exit
)

// Close shuts the process down gracefully, and kills it if that takes more than a few
// seconds. It may be called more than once.
func (p *Plugin) Close() error {
	p.closed.Do(func() {
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			if p.frames != "" {
				p.awaitEnd(endTimeout) // go-plugin cannot request a shutdown over this protocol
			}
			if p.addressRejected { // go-plugin would send the shutdown request to the rejected address
				p.process.kill()
				<-p.process.ended
				return
			}
			p.client.Kill()
		}()
		select {
		case <-ended:
		case <-time.After(closeTimeout):
			p.process.kill()
			<-ended
		}
		if p.driver != nil {
			_ = p.driver.Close()
		}
		_ = p.socket.remove() // a later sweep removes any leftovers
		if p.process.remoteProcess != nil {
			p.process.remoteProcess.leave()
		}
		close(p.gone)
	})
	return nil
}

// end kills a misbehaving plugin and records the reason.
func (p *Plugin) end(fault string) {
	p.fault.CompareAndSwap(nil, fault)
	p.process.kill()
}
