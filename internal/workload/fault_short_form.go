package workload

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/load"
)

// faultPattern captures the action, amount, target, link qualifiers, "@" or "/", time and
// duration.
var faultPattern = regexp.MustCompile(`^([a-z-]+)(?:=([^:@/]+))?(?::([a-z0-9-]+))?((?::[a-z]+)*)([@/])([^+]+)(?:\+(.+))?$`)

// parseFaults parses space-separated faults such as "kill:leader@5s+3s stop:each/25%".
func parseFaults(text string) (faults []faultDefinition, err error) {
	if text == NoFaults {
		return nil, nil
	}
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil, fmt.Errorf("no fault in %q: want a fault such as kill:leader@5s, or %s", text, NoFaults)
	}
	for _, word := range words {
		fault, err := parseFault(word)
		if err != nil && len(words) > 1 {
			err = fmt.Errorf("%s: %w", word, err)
		}
		if err != nil {
			return nil, err
		}
		faults = append(faults, fault)
	}
	return faults, nil
}

func parseFault(word string) (faultDefinition, error) {
	if strings.Contains(word, ",") {
		return faultDefinition{}, errors.New("separate faults with spaces, or pass each one separately")
	}
	parts := faultPattern.FindStringSubmatch(word)
	if parts == nil {
		return faultDefinition{}, errors.New("invalid fault: want a form such as kill:leader@5s, " +
			"pause:any@5s+2s (with a duration) or delay=50ms:any@5s+2s (with an amount)")
	}
	fault := faultDefinition{fields: fields{"do": {text: parts[1], given: true}}}
	// Times can depend on the phase's duration, so validate with placeholders for them.
	known := load.PlannedFault{Do: load.Action(parts[1]), To: load.Target(parts[3])}
	if parts[3] != "" {
		fault.fields["to"] = field{text: parts[3], given: true}
	}
	for of := range strings.SplitSeq(strings.TrimPrefix(parts[4], ":"), ":") {
		name := "from"
		switch {
		case of == "":
			continue
		case known.From == "" && known.Way == "" && slices.Contains(load.AllPeers, load.Peers(of)):
			known.From = load.Peers(of)
		case known.Way == "" && slices.Contains(load.Ways, load.Way(of)):
			name = "way"
			known.Way = load.Way(of)
		default:
			return fault, fmt.Errorf("invalid link selector %q: want the other end of the links (%s), then a direction (%s)", of, load.AllPeers, load.Ways)
		}
		fault.fields[name] = field{text: of, given: true}
	}
	how := parts[5]
	moment := parts[6]
	lasts := parts[7]
	if by := parts[2]; by != "" {
		var err error
		known.By, err = load.ParseAmount(by)
		if err != nil {
			return fault, err
		}
		fault.fields["by"] = field{text: known.By.String(), given: true}
	}
	times := map[string]string{"at": moment}
	if how == "/" {
		times = map[string]string{"every": moment}
		known.Every = 2
	}
	if lasts != "" {
		times["for"] = lasts
		known.For = 1
		known.Held = isHeld(lasts)
	}
	for name, text := range times {
		spelled, err := spelledField(name, text)
		if err != nil {
			return fault, err
		}
		fault.fields[name] = field{text: spelled, given: true}
	}
	if broken := known.Breach(load.Phase{}); broken != nil {
		return fault, broken
	}
	return fault, nil
}
