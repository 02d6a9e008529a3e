package selection

import "testing"

func TestSizesSortByValue(t *testing.T) {
	ascending := []string{"100B", "512", "1kB", "1KiB", "64kb", "512KiB", "1.5MiB", "16MB", "1G", "2Gi", "unlimited"}
	for i, a := range ascending {
		for _, b := range ascending[i+1:] {
			if compare("option.quota", a, b) >= 0 || compare("option.quota", b, a) <= 0 {
				t.Errorf("%s does not sort before %s", a, b)
			}
		}
	}
}
