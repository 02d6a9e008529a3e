package driver

import (
	"errors"
	"strings"
)

// LeftBehind marks the error of a [Cleaner] that has removed the run's keys, but not
// something else that the driver created for them, such as a bucket. err names what is left.
// The mark is the class [Exists], so it survives the plugin protocol.
func LeftBehind(err error) error { return Classed(Exists, err) }

// AsLeftBehind returns the description in an error that [LeftBehind] has marked.
func AsLeftBehind(err error) (description string, ok bool) {
	if !errors.Is(err, ErrExists) {
		return "", false
	}
	// The class is printed before the text, once more for each process that the error has crossed.
	for description, ok = err.Error(), true; ok; {
		description, ok = strings.CutPrefix(description, Exists.String()+": ")
	}
	return description, true
}
