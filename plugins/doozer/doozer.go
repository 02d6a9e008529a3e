// Package doozer is the driver for Doozer, a lock service whose server was last changed in
// 2013. The driver implements the published protocol without a client library.
package doozer

import "github.com/benchctl/benchctl/core/driver"

const (
	name          = "doozer"
	driverVersion = "0.1.0"
)

// Driver returns the Doozer driver.
func Driver() driver.Driver { return doozer{} }

type doozer struct{}

func (doozer) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "Doozer, an in-memory lock service, discontinued in 2013",
		Options: []driver.Option{
			{Name: "binary", Type: driver.Program, Help: "doozerd binary to deploy, as a path or a name on PATH; empty: doozerd"},
		},
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "SET"},
	}
}
