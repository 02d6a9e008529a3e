package consul

import (
	"cmp"

	"github.com/benchctl/benchctl/core/driver"
)

// CheckProfile rejects mutex and block profiles, which Consul never turns on.
func (consul) CheckProfile(setup driver.Setup) error {
	return cmp.Or(setup.CheckProfileKinds(name, driver.ProfileCPU, driver.ProfileHeap), setup.CheckProfileLocal(name))
}
