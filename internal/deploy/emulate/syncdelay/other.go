//go:build !linux

package syncdelay

import (
	"errors"
	"syscall"
)

func supported() error { return errors.New("it does not run Linux") }

func attributes() *syscall.SysProcAttr { return nil }
