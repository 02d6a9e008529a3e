// Package selection filters, groups and names archived runs, their operations, and planned
// runs. It is pure and sees each item only as keys and values.
package selection
