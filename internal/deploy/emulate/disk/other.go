//go:build !linux

package disk

import (
	"errors"
	"syscall"
)

const service = "Disk"

func attributes() (*syscall.SysProcAttr, bool, error) {
	return nil, false, errors.New("disk faults need Linux")
}
