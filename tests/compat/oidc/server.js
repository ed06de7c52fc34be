// Serves oidc-provider on loopback for issuer.py, which passes the settings in $ISSUER.
// Each input line adds a signing key, and is answered with its id once it signs the new tokens.
const crypto = require('crypto');
const fs = require('fs');
const http = require('http');
const readline = require('readline');

const { url, audience, secret, lifetimes, fetchLog } = JSON.parse(process.env.ISSUER);

function configuration(keys) {
  return {
    jwks: { keys },
    clients: Object.keys(lifetimes).map((id) => ({
      client_id: id,
      client_secret: secret,
      grant_types: ['client_credentials'],
      redirect_uris: [],
      response_types: [],
    })),
    ttl: { ClientCredentials: (context, token, client) => lifetimes[client.clientId] },
    features: {
      clientCredentials: { enabled: true },
      devInteractions: { enabled: false },
      resourceIndicators: {
        defaultResource: () => audience,
        getResourceServerInfo: () => ({
          scope: 'kafka',
          accessTokenFormat: 'jwt',
          jwt: { sign: { alg: 'RS256', kid: keys[0].kid } },
        }),
      },
    },
  };
}

async function main() {
  console.info = console.error;
  const { default: Provider } = await import(require.resolve('oidc-provider'));
  const keys = [];
  let handle;
  const server = http.createServer((request, response) => {
    if (request.url === '/jwks') fs.appendFileSync(fetchLog, `${Date.now() / 1000}\n`);
    handle(request, response);
  });
  await new Promise((resolve) => server.listen(new URL(url).port, '127.0.0.1', resolve));
  readline.createInterface({ input: process.stdin }).on('line', () => {
    const { privateKey } = crypto.generateKeyPairSync('rsa', {
      modulusLength: 2048,
      privateKeyEncoding: { format: 'jwk' },
    });
    keys.unshift({ ...privateKey, kid: crypto.randomUUID() });
    handle = new Provider(url, configuration(keys)).callback();
    console.log(keys[0].kid);
  }).on('close', () => process.exit());
}

main();
