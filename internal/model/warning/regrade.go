package warning

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Regraded lists the codes that are invalid, although archives and plugins of releases up to 0.14.0 call them cautions.
var Regraded = []string{SettingIgnored.Code, TargetMissedAgain.Code}

// UnconfirmedText is a part of the message of [TargetMissedAgain] in the releases whose warnings had no codes.
const UnconfirmedText = "when it was measured at the rate that the search had found"

// Regrade returns a warning from an archive or a plugin with the code and the severity that it has today.
func Regrade(w record.Warning) record.Warning {
	if w.Code == Unclassified.Code && strings.Contains(w.Text, UnconfirmedText) {
		w.Code = TargetMissedAgain.Code
	}
	if slices.Contains(Regraded, w.Code) {
		w.Severity = invalid
	}
	return w
}

// RegradeRun regrades the warnings of an archived run. It does not modify the old slices, which several runs may share.
func RegradeRun(r *record.Run) {
	for i, w := range r.WarningDetails {
		if current := Regrade(w); current.Severity != w.Severity {
			r.WarningDetails = slices.Clone(r.WarningDetails)
			r.WarningDetails[i] = current
		}
	}
	for _, text := range r.Warnings {
		hasText := func(w record.Warning) bool { return w.Text == text }
		if strings.Contains(text, UnconfirmedText) && !slices.ContainsFunc(r.WarningDetails, hasText) {
			r.WarningDetails = append(slices.Clip(r.WarningDetails), Regrade(FromText(text)))
		}
	}
}
