package engine

import (
	"testing"
	"time"
)

func TestABulkFillFailsOnlyIfItCrawls(t *testing.T) {
	for name, c := range map[string]struct {
		windows []int64 // keys created in each
		fails   bool
	}{
		"steady":              {[]int64{1000, 1000, 1000}, false},
		"slow from the start": {[]int64{1, 1, 1}, false},
		"ten times slower":    {[]int64{1000, 1000, 100}, false},
		"thrashing":           {[]int64{1000, 1000, 10}, true},
	} {
		f := bulkFill{began: time.Hour, window: time.Hour}
		var err error
		for i, keys := range c.windows {
			f.created += keys
			err = f.crawling(time.Hour + time.Duration(i+1)*crawlWindow)
		}
		if (err != nil) != c.fails {
			t.Errorf("%s: %v", name, err)
		}
	}
}
