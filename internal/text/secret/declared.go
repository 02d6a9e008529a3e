package secret

import (
	"regexp"
	"strings"
	"sync"
)

// declared holds the names that drivers have declared secret. Like [Input], it belongs to the process,
// because a command line, a file or a log may name the settings of any store.
var declared declarations

type declarations struct {
	mu       sync.RWMutex
	patterns map[string]*regexp.Regexp // by their source
}

// Declare makes the values of a store's settings secret from now on. The names have the form of driver.Info.Secrets.
func Declare(store string, names []string) {
	for _, name := range names {
		option := strings.ReplaceAll(regexp.QuoteMeta(name), `\*`, `.+`)
		declared.add(`(?i)^(` + regexp.QuoteMeta(store) + `(/[\w-]+)?\.)?` + option + `$`)
		variable, isVariable := strings.CutPrefix(name, "env.")
		if isVariable { // as --env names it; a wildcard must not match the options, which are in lower case
			declared.add(`^` + strings.ReplaceAll(regexp.QuoteMeta(variable), `\*`, `[A-Z0-9_]+`) + `$`)
		}
	}
}

func (d *declarations) add(source string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.patterns == nil {
		d.patterns = map[string]*regexp.Regexp{}
	}
	if d.patterns[source] == nil {
		d.patterns[source] = regexp.MustCompile(source) // the names are quoted, and JSON has made them valid UTF-8
	}
}

func (d *declarations) has(name string) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for _, pattern := range d.patterns {
		if pattern.MatchString(name) {
			return true
		}
	}
	return false
}
