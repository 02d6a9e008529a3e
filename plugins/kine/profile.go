package kine

import "github.com/benchctl/benchctl/core/driver"

// CheckProfile rejects mutex and block profiles, which kine never turns on.
func (kine) CheckProfile(setup driver.Setup) error {
	return setup.CheckProfileKinds(name, driver.ProfileCPU, driver.ProfileHeap)
}
