package dimension

import (
	"errors"
	"math"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/input"
)

// None is the spelling of the unset value, with which a sweep includes runs without the setting.
const None = "none"

// orNone lets a syntax accept [None].
func orNone(s Syntax) Syntax {
	normalize := s.normalize
	s.Optional = true
	s.want += ", or " + None
	s.normalize = func(text string) (string, bool) {
		if text == None {
			return "", true
		}
		return normalize(text)
	}
	return s
}

var quantity = regexp.MustCompile(`^\+?((?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)[\s\pZ]*(\pL*)$`)

// splitQuantity returns the number and the unit of a text such as 256MiB.
func splitQuantity(text string) (number float64, unit string, ok bool) {
	parts := quantity.FindStringSubmatch(text)
	if parts == nil {
		return 0, "", false
	}
	number, err := strconv.ParseFloat(parts[1], 64)
	return number, parts[2], err == nil
}

// Cores returns the number of cores in a text such as 0.5 or 500m, or 0 if it is none.
func Cores(text string) float64 {
	number, unit, ok := splitQuantity(text)
	switch {
	case ok && unit == "":
		return number
	case ok && unit == "m":
		return number / 1000
	}
	return 0
}

// cores is the syntax of a CPU quota. Its normal form is a number of cores.
func cores() Syntax {
	return Syntax{
		Numeric:  true,
		Examples: [][]string{{"0.5", "500m", ".5", "0.50"}, {"2", "2000m", "2.0"}},
		want:     "a positive number of cores such as 0.5 or 500m",
		normalize: func(text string) (string, bool) {
			return strconv.FormatFloat(Cores(text), 'f', -1, 64), Cores(text) > 0
		},
		check: func(value string) error {
			_, decimals, _ := strings.Cut(value, ".")
			if Cores(value) < 0.05 || Cores(value) > 1000 || len(decimals) > 3 {
				return errors.New("want 0.05 to 1000 cores, in whole thousandths")
			}
			return nil
		},
	}
}

// podUnits are the suffixes of Kubernetes' quantities that [input.ByteUnit] does not know. Their case matters.
var podUnits = map[string]float64{"": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15, "E": 1e18, "Pi": 1 << 50, "Ei": 1 << 60}

// Bytes returns the size in a text such as 256MiB, 256Mi, 256M or 268435456, or 0 if it is none.
// 256m is no size, because Docker and Kubernetes read it differently.
func Bytes(text string) int64 {
	number, unit, ok := splitQuantity(text)
	factor, known := input.ByteUnit(unit)
	if !known {
		factor, known = podUnits[unit]
	}
	if !ok || !known || number*factor >= 1<<62 {
		return 0
	}
	return int64(math.Round(number * factor))
}

// memorySize is the syntax of a memory limit. Its normal form has the largest unit that divides it.
func memorySize() Syntax {
	return Syntax{
		Numeric:  true,
		Examples: [][]string{{"256MiB", "256Mi", "256 MiB", "0.25GiB", "268435456"}, {"1GiB", "1Gi", "1024MiB"}, {"500MB", "0.5GB", "500M", "5e8"}},
		want:     "a positive size such as 256Mi or 256M (in a pod, m means thousandths of a byte)",
		normalize: func(text string) (string, bool) {
			bytes := Bytes(text)
			for _, unit := range []string{"GiB", "GB", "MiB", "MB", "KiB"} {
				size := Bytes("1" + unit)
				if bytes%size == 0 {
					return strconv.FormatInt(bytes/size, 10) + unit, bytes > 0
				}
			}
			return strconv.FormatInt(bytes, 10) + "B", true
		},
		check: func(value string) error {
			if Bytes(value) < 4<<20 {
				return errors.New("want at least 4MiB")
			}
			return nil
		},
	}
}

// directory is the syntax of a path on the nodes' machine.
func directory() Syntax {
	return Syntax{
		Examples: [][]string{{"/mnt/log", "/mnt/log/", "/mnt/./log"}, {"/mnt/other"}},
		want:     "a directory",
		normalize: func(text string) (string, bool) {
			path, err := filepath.Abs(text) // the experiment may be resumed from another directory
			return path, err == nil && utf8.ValidString(path) && !strings.ContainsFunc(path, unicode.IsControl)
		},
	}
}
