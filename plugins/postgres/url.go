package postgres

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// This file reads endpoints as libpq's connection URLs. Its errors never repeat a URL, which may hold a password.

var errNoURL = errors.New("a postgres endpoint is host:port or a URL such as postgres://user@host:port/database?sslmode=require")

// endpoint is a parsed URL. Its user and its database are the parameters `user` and `dbname`, as in libpq.
type endpoint struct {
	host       string
	port       uint16
	parameters url.Values
}

// parseEndpoint accepts a URL without its scheme too, such as the rest of a URL with several hosts.
func parseEndpoint(text string) (e endpoint, err error) {
	if !strings.Contains(text, "://") {
		text = "postgres://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" || u.Hostname() == "" {
		return e, errNoURL
	}
	e.parameters, err = url.ParseQuery(strings.ReplaceAll(u.RawQuery, "+", "%2B")) // libpq does not read a plus as a space
	if err != nil {
		return e, errNoURL
	}
	if _, hasPassword := u.User.Password(); hasPassword || e.parameters.Has("password") {
		return e, errors.New("an endpoint contains a password: remove it, and use the option postgres.credentials")
	}
	e.parameters.Add("user", u.User.Username())
	e.parameters.Add("dbname", strings.Trim(u.Path, "/"))
	e.host = u.Hostname()
	port, err := strconv.ParseUint(cmp.Or(u.Port(), usualPort), 10, 16)
	if err != nil || port == 0 {
		return e, fmt.Errorf("invalid port %s: write host:port, such as %s", u.Port(), net.JoinHostPort(e.host, usualPort))
	}
	e.port = uint16(port)
	return e, nil
}

// urlParameters returns the parameters of all endpoints. Each applies to the whole cluster.
func urlParameters(setup driver.Setup) (map[string]string, error) {
	all := map[string]string{}
	for _, text := range setup.Endpoints {
		e, err := parseEndpoint(text)
		if err != nil {
			return nil, err
		}
		for key, values := range e.parameters {
			for _, value := range values {
				if value != "" && all[key] != "" && value != all[key] {
					return nil, fmt.Errorf("the endpoints have different values of %s: give it once", key)
				}
				all[key] = cmp.Or(value, all[key])
			}
		}
	}
	maps.DeleteFunc(all, func(_, value string) bool { return value == "" })
	return all, nil
}

var optionOfParameter = map[string]string{"dbname": databaseOption.Name, "sslrootcert": "tls-ca", "sslcert": "tls-cert", "sslkey": "tls-key"}

// optionsOf returns the options that have the effect of a URL's parameters.
func optionsOf(parameters map[string]string) (map[string]string, error) {
	options := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(parameters)) {
		value := parameters[key]
		switch {
		case key == "sslrootcert" && value == "system", key == "sslmode" && slices.Contains([]string{"require", "verify-ca", "verify-full"}, value):
			options[tlsOption.Name] = "true"
		case key == "sslmode" && value == "disable":
			options[tlsOption.Name] = "false"
		case key == "sslmode" && value != "prefer":
			return nil, fmt.Errorf("invalid sslmode %q: want disable, prefer, require, verify-ca or verify-full", value)
		case key == "channel_binding" && !slices.Contains([]string{"disable", "prefer", "require"}, value):
			return nil, fmt.Errorf("invalid channel_binding %q: want disable, prefer or require", value)
		case optionOfParameter[key] != "":
			options[optionOfParameter[key]] = value
		case key == "sslmode", key == "user", key == "channel_binding": // connConfig applies the last two
		case key == "application_name", key == "connect_timeout", key == "target_session_attrs": // the driver decides these
		default:
			return nil, fmt.Errorf("the driver does not support the parameter %s of an endpoint: remove it", key)
		}
	}
	return options, nil
}

// withURLOptions returns the setup with the options that its endpoints imply.
func withURLOptions(setup driver.Setup) (driver.Setup, error) {
	parameters, err := urlParameters(setup)
	if err != nil {
		return setup, err
	}
	implied, err := optionsOf(parameters)
	if err != nil {
		return setup, err
	}
	// As in libpq, `require` verifies the server only if there is a root certificate.
	if parameters["sslmode"] == "require" && parameters["sslrootcert"] == "" && setup.Option("tls-ca") == "" && !setup.Bool(tlsOption.Name) {
		implied[driver.OptionSkipVerify] = "true"
	}
	for _, option := range slices.Sorted(maps.Keys(implied)) {
		given := setup.Option(option)
		if given != "" && given != implied[option] {
			return setup, fmt.Errorf("an endpoint implies postgres.%s=%s, but that option is %s: give only one of them", option, implied[option], given)
		}
		setup = withOption(setup, option, implied[option])
	}
	return setup, nil
}

// withOption leaves the options of the caller's setup as they are.
func withOption(setup driver.Setup, option, value string) driver.Setup {
	options := map[string]string{}
	maps.Copy(options, setup.Options)
	options[option] = value
	setup.Options = options
	return setup
}
