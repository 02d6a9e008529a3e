package cmdenv

import (
	"os"
	"strings"
)

// CheckReportDirectory checks that the directory in --report exists, or can be created.
func CheckReportDirectory(dir string) error {
	if dir == "" {
		return nil
	}
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return CheckWritable("--report", strings.TrimRight(dir, "/"))
	case !info.IsDir():
		return Usagef("--report %s is a file, but the HTML report of this experiment needs a directory", dir)
	}
	return CheckWritable("--report", dir+"/index.html")
}
