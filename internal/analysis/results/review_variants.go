package results

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file adds a group of rows for each value of the varied settings.

// isMain reports whether a variant has series of the main setup.
func (s speedRows) isMain(variant finding.Setup) bool {
	return len(s.claim.All) > 0 && slices.ContainsFunc(variant.Series, func(name string) bool {
		return name != "" && slices.Contains(s.claim.MainSetup().Series, name)
	})
}

// mainSettings names the main setup's values of the varied settings, or returns "".
func (s speedRows) mainSettings() string {
	i := slices.IndexFunc(s.variation.Variants, s.isMain)
	if i < 0 {
		return ""
	}
	return s.variation.Variants[i].Settings
}

// beginSetup names the group of the next rows.
func (s speedRows) beginSetup(setup finding.Setup, varied string) {
	if varied != "" {
		setup.Settings = varied
	}
	s.group = strings.TrimSpace(topicSpeed + " " + setup.String())
	s.topic = format.JoinNames(topicSpeed, varied)
}

// addVariants adds the variants apart from the main setup. Those in which the answer ranks the stores have its cells.
func (s speedRows) addVariants() {
	for _, variant := range s.variation.Variants {
		ranked := slices.IndexFunc(s.claim.All, func(setup finding.Setup) bool { return slices.Equal(setup.Series, variant.Series) })
		if ranked == s.claim.Main {
			continue
		}
		s.beginSetup(variant, variant.Settings)
		if ranked >= 0 {
			variant = s.claim.All[ranked]
		}
		further := cmp.Or(s.claim.Alternatives[ranked], &finding.Alternative{})
		s.addPrimary(variant, further.Sharing)
		if variant.OtherRounds != nil { // the series have the latency of all rounds
			s.note(finding.SameRounds("values of the settings"))
			continue
		}
		s.addLatency(variant, further.Latency)
	}
}
