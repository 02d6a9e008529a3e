package teststores

import (
	"context"
	"os"
	"path/filepath"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/memory"
)

// aging is a memory store that can slow down with no change to its setup, as a store might
// after a system upgrade. A file in the home directory sets its latency.
type aging struct{ driver.Driver }

// NewAging returns a memory store whose latency is the duration in the file $HOME/delay.
func NewAging() driver.Driver { return aging{memory.Driver()} }

func (a aging) Info() driver.Info {
	info := a.Driver.Info()
	info.Name = "aging"
	return info
}

func (a aging) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	delay, err := os.ReadFile(filepath.Join(os.Getenv("HOME"), "delay"))
	if err != nil {
		return nil, err
	}
	setup.Options = map[string]string{"delay": string(delay)}
	return a.Driver.Open(ctx, setup)
}
