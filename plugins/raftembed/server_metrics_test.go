package raftembed

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestServerMetrics(t *testing.T) {
	t.Parallel()
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"placement": processes}})
	drivertest.Run(t, Driver(), deployed.Setup, "put")
	drivertest.CheckMetrics(t, Driver(), deployed)
}
