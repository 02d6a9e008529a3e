package experiment

import "github.com/benchctl/benchctl/core/driver"

// The tests that use package plantest must be external, because it imports this package.

const (
	MaxKeyParts     = maxKeyParts
	MaxPrefixBytes  = maxPrefixBytes
	MaxPrefixParts  = maxPrefixParts
	MaxSharedKeys   = maxSharedKeys
	GuestWarmUp     = guestWarmUp
	TypicalPerGuest = typicalPerGuest
)

var (
	CheckOpenFiles = checkOpenFiles
	TimersOf       = timersOf
	SetupFields    = setupFields
)

func (s Spec) CheckKind() error { return s.checkKind() }

func (p *Plan) CheckPaired() error { return p.checkPaired() }

func (r Run) OptionsFor(options []driver.Option) map[string]string { return r.optionsFor(options) }
