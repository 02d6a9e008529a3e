package archive

import (
	"context"
	"strings"
)

// GivenKeys returns the sorted keys of all parameters, options, environment variables and
// labels that any run has, such as param.size.
func (a *Archive) GivenKeys(ctx context.Context) ([]string, error) {
	const doing = "read the parameter and label names of runs"
	var documents []string // union removes duplicates, since many runs share a document
	for prefix, at := range keyDocuments {
		documents = append(documents, "select '"+prefix+".' as prefix, "+at.column+" -> '"+strings.TrimSuffix(at.path, ".")+"' as document from runs r")
	}
	rows, err := a.reader.QueryContext(ctx, "select distinct prefix || key from ("+strings.Join(documents, " union ")+"), json_each(document) order by 1")
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	keys, err := collect(rows, func(key *string) error { return readRow(rows, key) })
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	return keys, nil
}
