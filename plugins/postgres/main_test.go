package postgres

import (
	"os"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestMain(m *testing.M) {
	drivertest.Commands(Driver())
	os.Exit(m.Run())
}
