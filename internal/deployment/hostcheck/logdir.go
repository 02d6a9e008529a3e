package hostcheck

import (
	"errors"
	"syscall"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// UnusableLogDir returns the error for a log directory that could not be inspected. It replaces the
// probe's own error, which names a data directory and a temporary file.
func UnusableLogDir(dir string, err error) error {
	if err == nil || errors.Is(err, host.ErrLost) {
		return err
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		err = errno
	}
	return hint.With(hint.OtherLogDir, errkind.Errorf(machine.ErrDataFolder, "cannot use log directory %s: %w", dir, hint.Without(err)))
}
