package cmdenv

import (
	"cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/buildinfo"
)

// BuildVersion returns the version recorded in the binary, or else a development
// version based on the SDK's.
func BuildVersion() string {
	return cmp.Or(buildinfo.Read().Version, driver.SDKVersion+"-dev")
}
