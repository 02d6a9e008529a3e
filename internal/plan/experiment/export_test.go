package experiment

import "github.com/benchctl/benchctl/core/driver"

// The tests that use package plantest must be external, because it imports this package.

const (
	MaxSharedKeys   = maxSharedKeys
	GuestWarmUp     = guestWarmUp
	TypicalPerGuest = typicalPerGuest
)

var (
	MaxKeyParts    = maxKeyParts
	MaxPrefixBytes = maxPrefixBytes
	MaxPrefixParts = maxPrefixParts
	CheckOpenFiles = checkOpenFiles
	TimersOf       = timersOf
	SetupFields    = setupFields
)

func (s Spec) CheckKind() error { return s.checkKind() }

func (p *Plan) CheckPaired(narrowed string) error { return p.checkPaired(narrowed) }

func (r PlannedRun) OptionsFor(options []driver.Option) []driver.Option { return r.optionsFor(options) }
