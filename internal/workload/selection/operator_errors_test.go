package selection

import (
	"errors"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

var (
	advisingPart  = regexp.MustCompile(`(?:write|such as|did you mean) .*`)
	suggestedTerm = regexp.MustCompile(` ((?:NOT )?[a-z][\w.-]*:[^\s?']*[^\s?',:;])`)
)

// readSelection returns the error that a user gets for a selection.
func readSelection(text string) error {
	expanded, err := testShorthand().Expand(text)
	if err != nil {
		return err
	}
	_, err = Parse(expanded.Text)
	if unknown, ok := errors.AsType[*UnknownKey](err); ok {
		unknown.Meant([]string{"label.cfg", "param.rate", "option.rate"})
		return unknown
	}
	return err
}

func TestEverySuggestedTermIsAccepted(t *testing.T) {
	keys := append(words(), "p99", "cfg", "rate", "stroe", "thread", "label.cfg", "param.rate", "")
	operators := strings.Fields(": : = == != <> < <= > >= ~ =~ ! => :> :<= :!= := :~")
	operands := strings.Fields("etcd etcd,nats 0 10 -1 1.5 1k 1,024 10ms 6m 30d 3x 50..10 1.. a..b done complete true yesterday last 2026-01-31 2026-13 [ cloud")
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(list []string) string { return list[random.IntN(len(list))] }
	suggestions := 0
	for range 5000 {
		text := pick([]string{"", "", "NOT ", "nodes:3 ", "last "}) + pick(keys) + pick(operators) + pick(operands)
		if random.IntN(10) == 0 {
			text = pick([]string{"", "last "}) + pick(operands)
		}
		err := readSelection(text)
		if err == nil {
			continue
		}
		for _, match := range suggestedTerm.FindAllStringSubmatch(advisingPart.FindString(err.Error()), -1) {
			if match[1] == "key:value" {
				continue
			}
			suggestions++
			if again := readSelection(match[1]); again != nil {
				t.Fatalf("%s: %v\n%s: %v", text, err, match[1], again)
			}
		}
	}
	if suggestions < 1000 {
		t.Errorf("only %d suggestions were checked", suggestions)
	}
}
