package load

import "testing"

func TestAmounts(t *testing.T) {
	for text, want := range map[string]string{
		"50ms": "50ms", "0.05s": "50ms", "5%": "5%", "7%": "7%", "0.10%": "0.1%", "100%": "100%",
		"10Mbit": "10Mbit", "1500kbit": "1.5Mbit", "2Gbit": "2Gbit", "512bit": "512bit", "0.5bit": "0.5bit",
		"": "", "5": "", "0%": "", "-1ms": "", "101%": "", "0Mbit": "", "Mbit": "", "NaN%": "", "Infbit": "", "10mbit": "",
	} {
		a, err := ParseAmount(text)
		if a.String() != want || (err != nil) != (want == "") {
			t.Errorf("%q is %q, want %q: %v", text, a, want, err)
		}
	}
}

// FuzzAmounts checks that parsed amounts survive formatting and parsing again.
func FuzzAmounts(f *testing.F) {
	for _, text := range []string{"50ms", "7%", "1500kbit", "1e-300%", "1e300Gbit"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a, err := ParseAmount(text)
		if err != nil {
			return
		}
		spelled := a.String()
		if again, err := ParseAmount(spelled); err != nil || again.String() != spelled {
			t.Errorf("%q is written %q, which is %q: %v", text, spelled, again, err)
		}
	})
}
