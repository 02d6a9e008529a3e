//go:build !linux

package network

import "errors"

// Main does nothing, because virtual networks require Linux.
func Main() {}

func startHub(string) (*hubProcess, error) {
	return nil, errors.New("virtual hosts need Linux")
}

func explain(err error) error { return err }
