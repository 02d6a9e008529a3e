package workload

import (
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
)

// Auto is the keyword for a warm-up that runs until performance is steady, used in place
// of a duration. The form "auto:10s-2m" also sets the minimum and maximum duration.
const Auto = "auto"

// autoBounds are the minimum and the maximum of an automatic warm-up.
type autoBounds struct{ min, max time.Duration }

var defaultBounds = autoBounds{load.MinWarmUp, load.MaxWarmUp}

func isAuto(text string) bool { return text == Auto || strings.HasPrefix(text, Auto+":") }

func parseAuto(text string) (autoBounds, error) {
	if text == Auto {
		return defaultBounds, nil
	}
	from, to, _ := strings.Cut(strings.TrimPrefix(text, Auto+":"), "-")
	shortest, errShortest := input.Duration(from)
	longest, errLongest := input.Duration(to)
	if errShortest != nil || errLongest != nil || shortest <= 0 || longest < shortest {
		return autoBounds{}, fmt.Errorf("invalid automatic warm-up %q: want auto, or auto:MIN-MAX with 0 < MIN <= MAX, such as auto:10s-2m", text)
	}
	return autoBounds{shortest, longest}, nil
}

func (a autoBounds) String() string {
	if a == defaultBounds {
		return Auto
	}
	return fmt.Sprintf("%s:%v-%v", Auto, a.min, a.max)
}

// turnedOff reports whether a phase is a warm-up of 0s.
func (b *binder) turnedOff(p phaseDefinition) bool {
	d, err := input.Duration(b.value(p.fields["for"]))
	return p.warmup && err == nil && d == 0
}

// length binds the "for" field of a phase.
func (b *binder) length(fs fields, phase *load.Phase) {
	f := fs["for"]
	if !isAuto(b.value(f)) {
		phase.For = b.duration(fs, "for")
		return
	}
	bounds, err := parseAuto(b.value(f))
	if err != nil {
		b.fail(f.place, "%s: %v", b.what("for", f), err)
	}
	phase.For = b.limited("for", f, bounds.max)
	phase.Auto = &load.Auto{Min: bounds.min}
}
