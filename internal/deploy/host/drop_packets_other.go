//go:build !linux

package host

import "errors"

// CheckDropPackets returns why this process may not drop the packets of the servers that it starts.
func CheckDropPackets() error { return errors.ErrUnsupported }
