package finding

import "cmp"

// Carrier lets a public type carry its typed findings to other packages of this module. Embedded
// under an unexported name, it adds nothing to the public API.
type Carrier struct{ summary *Summary }

// Carry returns the carrier of a summary.
func Carry(s *Summary) Carrier { return Carrier{s} }

func (c Carrier) carried() *Summary { return c.summary }

// Of returns the findings of a value that embeds a [Carrier]. They have no claim if the value was
// not computed by this module.
func Of(value interface{ carried() *Summary }) *Summary {
	return cmp.Or(value.carried(), &Summary{})
}
