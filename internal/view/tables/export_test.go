package tables

// IntervalColumn lets the tests that also import package page build a table with intervals.
var IntervalColumn = intervalColumn
