package experiment

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

var (
	namePattern  = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	titlePattern = regexp.MustCompile(`^[\pL\pN][\pL\pM\pN._+-]*$`) // of an experiment or a setup
)

// name reads the name of the experiment or of a setup.
func (r *reading) name(e yamlfile.Entry) string {
	name := r.NameOf(e)
	if !titlePattern.MatchString(name) || strings.Contains(name, "..") { // in a selection, 1..2 is a range
		r.Report(r.At(e.Value), "invalid name %q: want ASCII letters and digits, joined by any of - _ . +", name)
	}
	return name
}

func (r *reading) store(e yamlfile.Entry) string {
	name := r.NameOf(e)
	if !namePattern.MatchString(name) {
		r.Fail(r.At(e.Value), "%s: invalid store name %q: want a name such as etcd", e.Name, name)
	}
	return name
}
