package client

import (
	"errors"
	"fmt"
)

// ErrPlugin matches every failure of a plugin: a failed launch, an unexpected exit or a
// protocol violation. An error from the store does not match.
var ErrPlugin = errors.New("plugin failed")

// failure is an ErrPlugin whose message omits the cause.
type failure struct {
	text  string
	cause error
}

func (f *failure) Error() string        { return f.text }
func (f *failure) Unwrap() error        { return f.cause }
func (f *failure) Is(target error) bool { return target == ErrPlugin }

// Failf returns an ErrPlugin with a formatted message. The cause, which may be nil, is
// wrapped but not printed.
func Failf(cause error, format string, args ...any) error {
	return &failure{text: fmt.Sprintf(format, args...), cause: cause}
}
