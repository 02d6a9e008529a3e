package driver

// This file defines optional session interfaces for the requests that production clients,
// such as kube-apiserver and ClickHouse, send. The rules of [Session] apply to these
// interfaces too.
