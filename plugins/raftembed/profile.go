package raftembed

import (
	"errors"

	"github.com/benchctl/benchctl/core/driver"
)

// CheckProfile rejects embedded nodes.
func (*raftembed) CheckProfile(setup driver.Setup) error {
	if !separate(setup) {
		return errors.New("embedded nodes share one process with the load generator: set raftembed.placement=processes")
	}
	return nil
}
