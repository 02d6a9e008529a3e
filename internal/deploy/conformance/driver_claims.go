package conformance

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// claims holds the capabilities and guarantees that a plugin declares for a setup. The
// suite reads the plugin's description and guarantees only through this type.
type claims struct {
	setup       driver.Setup
	description protocol.Description
	guarantees  driver.Guarantees
}

func claimsOf(ctx context.Context, subject Subject) (c claims, err error) {
	c.setup = subject.Setup
	if c.description, err = subject.Plugin.Describe(ctx); err != nil {
		return c, err
	}
	c.guarantees, _, err = subject.Plugin.Prepare(ctx, subject.Setup)
	c.description = c.description.Of(c.guarantees)
	return c, err
}

func (c claims) can(op sample.Op) bool { return c.description.Can(op) }

func (c claims) has(capability driver.Capability) bool { return c.description.Has(capability) }

func (c claims) reads() driver.Consistency { return c.guarantees.Reads }

// staleWithoutSync reports whether reads may be stale and the driver has no sync operation to bring
// them up to date.
func (c claims) staleWithoutSync() bool {
	return c.reads() != driver.Linearizable && !c.has(driver.CapabilitySync)
}

// nonMonotonic reports whether a session's reads may be non-monotonic.
func (c claims) nonMonotonic() bool {
	return c.reads() != driver.Linearizable && c.reads() != driver.Sequential
}

// coalesces reports whether a watch may skip changes that happen in quick succession.
func (c claims) coalesces() bool { return c.guarantees.WatchCoalesces }

// The largest value (in bytes) and the largest transaction (in keys) that a driver must
// accept. The defaults apply if the driver declares no limit.

func (c claims) largestValue() int       { return cmp.Or(c.guarantees.LargestValue, 1<<20) }
func (c claims) largestTransaction() int { return cmp.Or(c.guarantees.LargestTransaction, 100) }

// sessionTimeout returns how long the store keeps a silent session alive. ok is false if
// the plugin has no such option.
func (c claims) sessionTimeout() (timeout time.Duration, ok bool, err error) {
	for _, o := range c.description.Options {
		if o.Name == driver.OptionSessionTimeout {
			text, given := c.setup.Options[o.Name]
			if !given {
				text = o.Default
			}
			timeout, err = time.ParseDuration(text)
			return timeout, true, err
		}
	}
	return 0, false, nil
}

// flaw returns the field of the first missing or invalid declaration, and describes the flaw. It
// returns empty strings if there is none.
func (c claims) flaw() (field, flaw string) {
	if err := c.guarantees.Check(); err != nil {
		return "Guarantees.Durability, Window, HeldBy and Reads", err.Error()
	}
	if c.description.Summary == "" || c.description.Version == "" {
		return "Info.Summary and Info.Version", "the driver's Info is missing a summary or a version"
	}
	for _, o := range c.description.Options {
		if o.Help == "" {
			return "Option.Help", fmt.Sprintf("the option %s has no help", o.Name)
		}
	}
	return "", ""
}

// The following predicates are used as testCase.needs.

func offers(op sample.Op) func(claims) bool { return func(c claims) bool { return c.can(op) } }

func has(capability driver.Capability) func(claims) bool {
	return func(c claims) bool { return c.has(capability) }
}

// abandons reports whether abandoning a session can be tested. The effect of abandoning is
// visible only through ephemeral keys.
func abandons(c claims) bool {
	return c.has(driver.CapabilityAbandon) && c.can(sample.OpCreateEphemeral)
}
