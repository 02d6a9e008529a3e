package selection

import (
	"fmt"
	"strconv"
	"strings"
)

// fromNewest maps a relative word to its index in a list that starts with the newest.
var fromNewest = map[string]int{Last: 0, "latest": 0, "previous": 1}

// resolveNumber returns the number that a relative word stands for. It returns other words unchanged.
func (e *expander) resolveNumber(key, word string) (string, error) {
	index, relative := fromNewest[word]
	if !relative {
		return word, nil
	}
	numbers, err := e.numbers(key)
	if err != nil {
		return "", err
	}
	if index >= len(numbers) {
		return "", shorthandErrorf("the archive has no %s %s", word, key)
	}
	e.resolved++
	e.note(fmt.Sprintf("%s is %s %d", word, key, numbers[index]))
	return strconv.FormatInt(numbers[index], 10), nil
}

func (e *expander) numbers(key string) ([]int64, error) {
	if numbers, read := e.newest[key]; read {
		return numbers, nil
	}
	numbers, err := e.Newest(key)
	e.newest[key] = numbers
	return numbers, err
}

// checkNoCount rejects "last 5", which could be a count or two experiments.
func (e *expander) checkNoCount(word string) error {
	next := strings.Fields(e.scan.rest)
	if len(next) == 0 || word == "previous" {
		return nil
	}
	if n, err := strconv.Atoi(next[0]); err == nil && n > 0 {
		return shorthandErrorf("\"%s %s\" is ambiguous: write last:%[2]s for a count, or experiment:last,%[2]s for two experiments", word, next[0])
	}
	return nil
}
