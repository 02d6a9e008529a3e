package driver

import (
	"errors"
	"strings"
)

// LeftBehind marks an error from a [Cleaner]. The mark means that the run's keys are gone,
// but something else that the driver created for the keys remains, such as a bucket. The
// text of err names what remains. The mark is the error class [Exists], so it survives the
// plugin protocol.
func LeftBehind(err error) error { return Classed(Exists, err) }

// AsLeftBehind returns the description in an error that [LeftBehind] has marked.
func AsLeftBehind(err error) (description string, ok bool) {
	if !errors.Is(err, ErrExists) {
		return "", false
	}
	// Each process that forwards the error prefixes the error's text with the class.
	for description, ok = err.Error(), true; ok; {
		description, ok = strings.CutPrefix(description, Exists.String()+": ")
	}
	return description, true
}
