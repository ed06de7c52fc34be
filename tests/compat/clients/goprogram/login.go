package goprogram

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
)

// Login is how a client proves who it is; files are PEM, what it does not need is empty.
type Login struct {
	Authority   string // whom servers have their certificates from
	Certificate string // the client's own, with its key
	Mechanism   string // of SASL
	User        string
	Password    string
	JWT         string // for OAUTHBEARER
	Keytab      string // for GSSAPI
	Service     string // the brokers' Kerberos name
}

// TLS returns the settings of the login's connections; a file that cannot be read ends the process.
func (l Login) TLS() *tls.Config {
	authority, err := os.ReadFile(l.Authority)
	settings := &tls.Config{RootCAs: x509.NewCertPool()}
	if err == nil && !settings.RootCAs.AppendCertsFromPEM(authority) {
		err = fmt.Errorf("%s has no certificate", l.Authority)
	}
	if err == nil && l.Certificate != "" {
		settings.Certificates = make([]tls.Certificate, 1)
		settings.Certificates[0], err = tls.LoadX509KeyPair(l.Certificate, l.Certificate)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	return settings
}
