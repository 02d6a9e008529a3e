package sqlext

import (
	"fmt"
	"sync"

	_ "github.com/mattn/go-sqlite3" // links the SQLite library that aggregates.c calls
)

// This file adds the SQL aggregates median, percentile and stddev to every connection that this process
// opens after calling [RegisterAggregates]. They are written in C, because a call into Go for each row costs over ten times
// as much as reading a sample. docs/reference/archive.md defines them.

// #cgo CFLAGS: -std=gnu11 -O2
// #cgo LDFLAGS: -lm
// #cgo darwin LDFLAGS: -Wl,-undefined,dynamic_lookup
// int benchctl_quantiles_register(void);
import "C"

// RegisterAggregates adds the aggregates to every connection opened afterwards. Further calls do nothing.
var RegisterAggregates = sync.OnceValue(func() error {
	code := C.benchctl_quantiles_register()
	if code != 0 {
		return fmt.Errorf("register the SQL aggregates: SQLite error %d", code)
	}
	return nil
})
