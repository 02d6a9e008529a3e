package usererr

import (
	"errors"
	"fmt"
)

// ErrUsage is the kind of an error that is the user's mistake, and that is found before anything is changed.
var ErrUsage = errors.New("the request is rejected")

// MarkUsage makes a non-nil error match [ErrUsage], and keeps its message.
func MarkUsage(err error) error { return usageError{err} }

// Usagef is like fmt.Errorf, but the error matches [ErrUsage].
func Usagef(format string, args ...any) error { return MarkUsage(fmt.Errorf(format, args...)) }

type usageError struct{ error }

func (u usageError) Unwrap() error { return u.error }

func (usageError) Is(kind error) bool { return kind == ErrUsage }
