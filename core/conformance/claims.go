package conformance

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/sample"
)

// claims is what a plugin says that it can do and promises in a setup. All that the
// suite asks of its description and guarantees, it asks here.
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

// late reports whether a read may miss what was acknowledged before it began, and
// nothing tells when it no longer does.
func (c claims) late() bool { return c.reads() != driver.Linearizable && !c.has(driver.CapabilitySync) }

// back reports whether a session's reads may go back in time.
func (c claims) back() bool {
	return c.reads() != driver.Linearizable && c.reads() != driver.Sequential
}

// coalesces reports whether a watch may miss changes that follow each other closely.
func (c claims) coalesces() bool { return c.guarantees.WatchCoalesces }

// What a driver must take that declares no less: bytes of a value, keys of a transaction.

func (c claims) largestValue() int       { return cmp.Or(c.guarantees.LargestValue, 1<<20) }
func (c claims) largestTransaction() int { return cmp.Or(c.guarantees.LargestTransaction, 100) }

// sessionTimeout returns the silence after which the store gives a session up, if
// the plugin has an option that says so.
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

// flaw is the first thing that should be said and is not, or wrongly.
func (c claims) flaw() string {
	if err := c.guarantees.Check(); err != nil {
		return err.Error()
	}
	if c.description.Summary == "" || c.description.Version == "" {
		return "the description lacks a summary or a version"
	}
	for _, o := range c.description.Options {
		if o.Help == "" {
			return fmt.Sprintf("the option %s has no help", o.Name)
		}
	}
	return ""
}

// promise says in few words what is promised.
func (c claims) promise() string { return c.guarantees.Promise() }

// What a case may need of a plugin.

func offers(op sample.Op) func(claims) bool { return func(c claims) bool { return c.can(op) } }

func has(capability driver.Capability) func(claims) bool {
	return func(c claims) bool { return c.has(capability) }
}

// knowsClean reports whether the plugin knows the verb CLEAN.
func knowsClean(c claims) bool { return !c.description.Legacy() }

// abandons: what becomes of an abandoned session shows only in its ephemeral
// keys.
func abandons(c claims) bool {
	return c.has(driver.CapabilityAbandon) && c.can(sample.OpCreateEphemeral)
}
