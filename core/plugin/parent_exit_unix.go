//go:build unix

package plugin

import (
	"os"
	"time"
)

// parentEvery is how often a plugin checks whether benchctl is still running.
const parentEvery = 250 * time.Millisecond

// ExitWithParent makes the process exit soon after its parent does. Serve calls it. On
// Linux the kernel kills nodes when benchctl exits, so a node process needs this call only
// on other systems.
func ExitWithParent() {
	parent := os.Getppid()
	go func() {
		for os.Getppid() == parent {
			time.Sleep(parentEvery)
		}
		os.Exit(1)
	}()
}
