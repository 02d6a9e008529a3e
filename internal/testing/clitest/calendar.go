package clitest

import (
	"os"
	"time"

	"github.com/benchctl/benchctl/internal/cli/reportcmd"
)

// The variables that set the date and the time zone of a benchctl in a test.
const (
	TodayVariable = "BENCHCTL_TEST_TODAY"
	ZoneVariable  = "BENCHCTL_TEST_ZONE"
)

// fixCalendar makes the output independent of the machine's date and time zone. By default, no result
// is old and the zone is UTC.
func fixCalendar() {
	today, _ := time.Parse(time.DateOnly, os.Getenv(TodayVariable))
	reportcmd.AgeClock = func() time.Time { return today }
	zone, err := time.LoadLocation(os.Getenv(ZoneVariable))
	if err != nil {
		panic(err)
	}
	time.Local = zone
}
