"""How a client proves who it is, in the words of each family of clients."""

import dataclasses

_PACKAGE = "org.apache.kafka.common.security"
_MODULES = {"PLAIN": "plain.Plain", "SCRAM-SHA-256": "scram.Scram", "SCRAM-SHA-512": "scram.Scram"}


@dataclasses.dataclass(frozen=True)
class Login:
    """TLS, with a certificate or SASL or neither; files are PEM."""

    authority: str  # Whom servers have their certificates from.
    certificate: str = ""  # The client's own, with its key.
    mechanism: str = ""  # Of SASL.
    user: str = ""
    password: str = ""
    delegated: bool = False  # The user and password are a delegation token's id and HMAC.
    endpoint: str = ""  # Where OAuth clients exchange the user and password for a token.
    jwt: str = ""  # A token from there, for libraries that leave fetching it to the application.
    keytab: str = ""  # Has the Kerberos key of the user.
    service: str = "kafka"  # The brokers' Kerberos name.

    @property
    def protocol(self) -> str:
        """The listener's security.protocol."""
        return "SASL_SSL" if self.mechanism else "SSL"

    def librdkafka(self) -> dict[str, str]:
        """Returns the settings of librdkafka."""
        settings = {"security.protocol": self.protocol, "ssl.ca.location": self.authority}
        if self.certificate:
            settings |= {"ssl.certificate.location": self.certificate,
                         "ssl.key.location": self.certificate}
        if self.endpoint:
            settings |= {"sasl.mechanism": self.mechanism, "sasl.oauthbearer.method": "oidc",
                         "sasl.oauthbearer.token.endpoint.url": self.endpoint,
                         "sasl.oauthbearer.client.id": self.user,
                         "sasl.oauthbearer.client.secret": self.password,
                         "sasl.oauthbearer.scope": "kafka"}
        elif self.keytab:
            settings |= {"sasl.mechanism": self.mechanism, "sasl.kerberos.principal": self.user,
                         "sasl.kerberos.keytab": self.keytab,
                         "sasl.kerberos.service.name": self.service}
        elif self.mechanism:
            settings |= {"sasl.mechanism": self.mechanism, "sasl.username": self.user,
                         "sasl.password": self.password}
        return settings

    def java(self) -> dict[str, str]:
        """Returns the settings of Java's clients."""
        settings = {"security.protocol": self.protocol, "ssl.truststore.type": "PEM",
                    "ssl.truststore.location": self.authority}
        if self.certificate:
            settings |= {"ssl.keystore.type": "PEM", "ssl.keystore.location": self.certificate}
        if self.mechanism:
            settings |= self.java_sasl()
        return settings

    def java_sasl(self) -> dict[str, str]:
        """Returns those settings of Java's clients that do not concern TLS."""
        settings = {"sasl.mechanism": self.mechanism}
        if self.endpoint:
            module = f"{_PACKAGE}.oauthbearer.OAuthBearer"
            options = f'clientId="{self.user}" clientSecret="{self.password}" scope="kafka"'
            settings |= {"sasl.login.callback.handler.class": f"{module}LoginCallbackHandler",
                         "sasl.oauthbearer.token.endpoint.url": self.endpoint}
        elif self.keytab:
            module = "com.sun.security.auth.module.Krb5"
            options = f'useKeyTab=true storeKey=true keyTab="{self.keytab}" principal="{self.user}"'
            settings["sasl.kerberos.service.name"] = self.service
        else:
            module = f"{_PACKAGE}.{_MODULES[self.mechanism]}"
            options = f'username="{self.user}" password="{self.password}"'
            options += ' tokenauth="true"' if self.delegated else ""
        return settings | {"sasl.jaas.config": f"{module}LoginModule required {options};"}

    def kafka_python(self) -> dict[str, str | int]:
        """Returns the arguments of kafka-python's classes."""
        settings: dict[str, str | int] = {
            "security_protocol": self.protocol, "ssl_cafile": self.authority,
            "bootstrap_timeout_ms": 5000}  # So long it tries again, also with a wrong password.
        if self.certificate:
            settings |= {"ssl_certfile": self.certificate, "ssl_keyfile": self.certificate}
        if self.jwt:
            settings |= {"sasl_mechanism": self.mechanism, "jwt": self.jwt}
        elif self.mechanism:
            settings |= {"sasl_mechanism": self.mechanism, "sasl_plain_username": self.user,
                         "sasl_plain_password": self.password}
        return settings
