package nats

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestServerMetrics(t *testing.T) {
	t.Parallel()
	drivertest.CheckMetrics(t, Driver(), drivertest.Deploy(t, Driver(), driver.Setup{}))
}
