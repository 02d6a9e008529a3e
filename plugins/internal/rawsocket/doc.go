// Package rawsocket makes the system calls of a client connection cheaper.
package rawsocket
