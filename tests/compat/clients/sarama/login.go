package main

import (
	"os"
	"strings"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
	"quorate/tests/compat/goprogram"
)

// exchange is a SCRAM login; sarama has its users bring the algorithm.
type exchange struct {
	*scram.ClientConversation
	hash scram.HashGeneratorFcn
}

func (e *exchange) Begin(user, password, authorizationID string) error {
	client, err := e.hash.NewClient(user, password, authorizationID)
	if err == nil {
		e.ClientConversation = client.NewConversation()
	}
	return err
}

// fixedToken supplies the OAuth token that the driver has fetched.
type fixedToken string

func (t fixedToken) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: string(t)}, nil
}

func logIn(c *sarama.Config, login goprogram.Login) {
	c.Net.TLS.Enable = true
	c.Net.TLS.Config = login.TLS()
	if login.Mechanism == "" {
		return
	}
	c.Net.SASL.Enable = true
	c.Net.SASL.Mechanism = sarama.SASLMechanism(login.Mechanism)
	c.Net.SASL.User, c.Net.SASL.Password = login.User, login.Password
	c.Net.SASL.TokenProvider = fixedToken(login.JWT)
	name, realm, _ := strings.Cut(login.User, "@")
	c.Net.SASL.GSSAPI = sarama.GSSAPIConfig{
		AuthType: sarama.KRB5_KEYTAB_AUTH, KeyTabPath: login.Keytab, Username: name, Realm: realm,
		ServiceName: login.Service, KerberosConfigPath: os.Getenv("KRB5_CONFIG"),
	}
	hash := scram.SHA512
	if login.Mechanism == sarama.SASLTypeSCRAMSHA256 {
		hash = scram.SHA256
	}
	c.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &exchange{hash: hash} }
}
