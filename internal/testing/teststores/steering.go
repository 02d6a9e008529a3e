package teststores

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/raftembed"
)

// Steering contains terminal control sequences that a plugin must not be able to print.
const Steering = "\x1b[31mred\x1b]0;title\a\rover\u202etxt\u009b2J<b>&\"'"

// steeringDriver is raftembed with terminal control sequences in every text that a plugin
// controls.
type steeringDriver struct {
	driver.Driver
	driver.NodeController
}

// NewSteering returns raftembed with [Steering] in every text that a plugin controls.
func NewSteering() driver.Driver {
	sound := raftembed.Driver()
	return steeringDriver{sound, sound.(driver.NodeController)}
}

func (d steeringDriver) Info() driver.Info {
	info := d.Driver.Info()
	info.Name = "steering"
	info.Version = "1" + Steering
	info.Summary = "a summary" + Steering
	info.StoreVersion = "3" + Steering
	info.Options = append(info.Options, driver.Option{Name: "o", Type: driver.String, Default: "x", Help: "help" + Steering})
	return info
}

func (d steeringDriver) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	if setup.Option("o") == "refused" {
		return driver.Guarantees{}, errors.New("it refuses" + Steering)
	}
	g, err := d.Driver.Guarantees(ctx, setup)
	g.Notes = append(g.Notes, "a note"+Steering)
	return g, err
}

func (d steeringDriver) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	fmt.Fprintln(os.Stderr, "panic: a log"+Steering)
	if setup.Option("o") == "broken" {
		return nil, fmt.Errorf("it is broken%s", Steering)
	}
	return d.Driver.Open(ctx, setup)
}
