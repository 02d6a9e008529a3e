// Package driverpb is the generated code of the protocol between benchctl and
// its plugins: see driver.proto, and core/protocol/README.md.
package driverpb
