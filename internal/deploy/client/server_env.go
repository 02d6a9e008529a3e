package client

import (
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// forDriver moves the servers' variables from a setup's options, where a plugin would reject them, to Env.
func (c *Client) forDriver(setup driver.Setup) driver.Setup {
	setup.Env = storeoption.EnvOf(setup)
	setup.Options, _ = storeoption.SplitEnv(c.description().Options, setup.Options)
	return setup
}

// checkServerEnv rejects the options for variables that are invalid or would reach no server.
func (c *Client) checkServerEnv(setup driver.Setup, guarantees driver.Guarantees) error {
	_, variables := storeoption.SplitEnv(c.description().Options, setup.Options)
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		option := c.store + "." + storeoption.EnvPrefix + name
		switch err := process.CheckEnv(name, variables[name]); {
		case err != nil:
			return fmt.Errorf("option %s: %w", option, err)
		case setup.External:
			return fmt.Errorf("%s applies only to clusters that benchctl deploys: omit it", option)
		case setup.OnNodeHost: // the setup has servers, though it declares no guarantees if they are not installed
		case dimension.InProcess(&guarantees), !c.description().Has(driver.CapabilityProvision):
			return fmt.Errorf("%s would have no effect, because this setup has no server process", option)
		}
	}
	return nil
}
