package runcmd

import (
	"strings"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// SuiteDocument is the JSON form of a suite.
type SuiteDocument struct {
	Suite     string   `json:"suite"`
	Version   int      `json:"version"`
	Summary   string   `json:"summary"`
	Arguments []string `json:"arguments,omitempty"`
}

func listSuites(a *cmdenv.App, asJSON bool) error {
	var documents []SuiteDocument
	t := tables.Table{Columns: []tables.Column{{Name: "suite"}, {Name: "arguments"}, {Name: "summary"}}}
	for _, name := range suites.Names() {
		suite, spec, err := FindSuite(name, false)
		if err != nil {
			return err
		}
		t.Rows = append(t.Rows, []string{suite.Ref(), strings.Join(suite.Arguments(), " "), spec.Summary})
		documents = append(documents, SuiteDocument{suite.Name, suite.Version, spec.Summary, suite.Arguments()})
	}
	if asJSON {
		return jsondoc.Write(a.JSON, documents)
	}
	return t.Write(a.Stdout)
}
