package comparisontest

import "slices"

func Changed(records []Record, change func(*Record)) []Record {
	records = slices.Clone(records)
	for i := range records {
		change(&records[i])
	}
	return records
}
