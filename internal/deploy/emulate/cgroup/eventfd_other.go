//go:build !linux

package cgroup

import "errors"

func eventfd() (int, error) { return 0, errors.ErrUnsupported }
