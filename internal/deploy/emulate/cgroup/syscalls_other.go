//go:build !linux

package cgroup

import (
	"errors"
	"os"
)

func eventfd() (int, error) { return 0, errors.ErrUnsupported }

func evict(*os.File) error { return errors.ErrUnsupported }
