package hostcheck

import (
	"errors"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/text/usererr"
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
	return usererr.With(usererr.OtherLogDir, usererr.Errorf(machine.ErrDataFolder, "cannot use log directory %s: %w", dir, usererr.Without(err)))
}
