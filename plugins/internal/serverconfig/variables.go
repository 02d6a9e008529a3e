package serverconfig

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// CheckVariables rejects the variables that stand for refused flags, as ETCD_WAL_DIR does for etcd's wal-dir.
func (f Family) CheckVariables(setup driver.Setup) error {
	for _, variable := range slices.Sorted(maps.Keys(setup.Env)) {
		flag, isFlag := strings.CutPrefix(variable, strings.ToUpper(f.Store)+"_")
		reason := f.Reason(strings.ToLower(strings.ReplaceAll(flag, "_", "-")))
		if isFlag && reason != "" && setup.Env[variable] != "" && !setup.External {
			return fmt.Errorf("the variable %s cannot be set: %s", variable, reason)
		}
	}
	return nil
}
