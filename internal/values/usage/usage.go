// Package usage marks errors that are the user's mistake, and that are found before anything
// is changed.
package usage

import (
	"errors"
	"fmt"
)

// Err matches every error that this package has marked.
var Err = errors.New("the request is rejected")

// Mark makes a non-nil error match [Err], and keeps its message.
func Mark(err error) error { return marked{err} }

// Errorf is like fmt.Errorf, but the error matches [Err].
func Errorf(format string, args ...any) error { return Mark(fmt.Errorf(format, args...)) }

type marked struct{ error }

func (m marked) Unwrap() error { return m.error }

func (marked) Is(kind error) bool { return kind == Err }
