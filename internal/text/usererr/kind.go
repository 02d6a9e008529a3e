package usererr

import "fmt"

// This file builds errors that have a readable message and also match a sentinel
// error in [errors.Is]. The sentinel is called the error's kind.

// Errorf is like fmt.Errorf, but the error also matches kind. The kind's own
// text is not part of the message.
func Errorf(kind error, format string, args ...any) error {
	return &kindError{err: fmt.Errorf(format, args...), kind: kind}
}

type kindError struct{ err, kind error }

func (e *kindError) Error() string   { return e.err.Error() }
func (e *kindError) Unwrap() []error { return []error{e.err, e.kind} }
