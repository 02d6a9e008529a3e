package driver

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/sample"
)

// Class is the outcome of an operation. It is archived with each failed operation.
type Class = sample.Status

// The classes of errors.
const (
	Exists      = sample.Exists      // the key exists, but the operation requires it to be absent
	NotFound    = sample.NotFound    // the key is absent, but the operation requires it to exist
	Timeout     = sample.Timeout     // no response in time; the operation may have taken effect
	Unavailable = sample.Unavailable // no node could serve it (dial failed, no leader, connection lost or closed); it may have taken effect
	Conflict    = sample.Conflict    // another writer changed the key first
	Other       = sample.Other       // anything else
)

// Error is an operation's error with its class. Drivers return one of the variables below,
// or wrap the store's own error with Classed. An error without a class counts as Timeout
// if it is context.DeadlineExceeded, and otherwise as Other.
type Error struct {
	Class Class
	Err   error
}

// The most common errors. Returning them does not allocate.
var (
	ErrExists      = &Error{Class: Exists}
	ErrNotFound    = &Error{Class: NotFound}
	ErrTimeout     = &Error{Class: Timeout}
	ErrUnavailable = &Error{Class: Unavailable}
	ErrConflict    = &Error{Class: Conflict}
)

// Classed gives err a class.
func Classed(class Class, err error) error { return &Error{Class: class, Err: err} }

func (e *Error) Error() string {
	if e.Err == nil {
		return e.Class.String()
	}
	return e.Class.String() + ": " + e.Err.Error()
}

func (e *Error) Unwrap() error { return e.Err }

// Is makes errors.Is match every error of a class with the variable for that class, such
// as [ErrTimeout].
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Err == nil && t.Class == e.Class
}

// Classify returns the status under which an operation that returned err is
// archived.
func Classify(err error) Class {
	if err == nil {
		return sample.OK
	}
	if e, ok := err.(*Error); ok { //nolint:errorlint // the common case, without allocation; the others follow
		return e.failed()
	}
	var e *Error
	switch {
	case errors.As(err, &e):
		return e.failed()
	case errors.Is(err, context.DeadlineExceeded):
		return Timeout
	}
	return Other
}

// failed returns the error's class. It maps OK to Other, so that an error never counts as
// a success.
func (e *Error) failed() Class {
	if e.Class == sample.OK {
		return Other
	}
	return e.Class
}
