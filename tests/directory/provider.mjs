// An OpenID provider at https://127.0.0.1:PORT, for the client `chat` with the secret `Secret.123`. Its authority is FOLDER/ca.pem.
// usage: node provider.mjs FOLDER PORT REDIRECT_URI...
//
// Whoever types NAME or NAME/ID on its page is that person, all with one mail address. NAME/ID/ADDRESS has another, which is
// unverified if it ends in `!`. `outsider` is in no group, `zhang.wei` also in `ops`.
// While there is a file FOLDER/spoil, ID tokens are spoiled in the way that it names. While there is a file FOLDER/imitate, the provider
// behaves like the product that it names. A client such as `chat-ES512` gets ID tokens with that signature. `joiner` is in 2,000 groups.
import { execFileSync } from 'node:child_process';
import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const { default: Provider } = await import(createRequire(new URL('../../web-ui/', import.meta.url)).resolve('oidc-provider'));
const [folder, port, ...redirects] = process.argv.slice(2);
execFileSync(fileURLToPath(new URL('certificate.sh', import.meta.url)), [folder]);
const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
const curves = ['P-256', 'P-384', 'P-521'].map((namedCurve) => generateKeyPairSync('ec', { namedCurve }).privateKey);
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];
const client = { client_id: 'chat', client_secret: 'Secret.123', redirect_uris: redirects };
const many = Array.from({ length: 2000 }, (_, number) => `CN=Project ${number},OU=Groups,DC=corp,DC=test`);
const GROUPS = { outsider: [], 'zhang.wei': ['staff', 'ops'], joiner: [...many, 'staff'] };
const [names, addresses] = [new Map(), new Map()];

const provider = new Provider(`https://127.0.0.1:${port}`, {
  clients: [client, ...ALGORITHMS.map((name) => ({ ...client, client_id: `chat-${name}`, id_token_signed_response_alg: name }))],
  enabledJWA: { idTokenSigningAlgValues: ALGORITHMS },
  jwks: { keys: [rsa, ...curves, generateKeyPairSync('ed25519').privateKey].map((key) => key.export({ format: 'jwk' })) },
  claims: { openid: ['sub'], profile: ['name', 'preferred_username', 'email', 'email_verified', 'groups'] },
  scopes: ['openid', 'groups'],
  features: { devInteractions: { enabled: false } },
  pkce: { required: () => true },
  findAccount(_context, sub) {
    const username = names.get(sub);
    const name = username === 'zhang.wei' ? '张伟' : username;
    const address = addresses.get(sub) ?? 'all@corp.test';
    const mail = { email: address.replace('!', ''), email_verified: !address.endsWith('!') };
    const claims = { sub, name, preferred_username: username, ...mail, groups: GROUPS[username] ?? ['staff'] };
    return { accountId: sub, claims: () => claims };
  },
});

const packed = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');

function spoiled(token, how) {
  const [head, body, signature] = token.split('.');
  const claims = JSON.parse(Buffer.from(body, 'base64url'));
  const signed = (text, by) => `${text}.${by(Buffer.from(text)).toString('base64url')}`;
  const saying = (other) => signed(`${head}.${packed({ ...claims, ...other })}`, (text) => sign('sha256', text, rsa));
  const later = (seconds) => saying({ iat: claims.iat + seconds, exp: claims.exp + seconds });
  return {
    none: `${packed({ alg: 'none' })}.${body}.`,
    hs256: signed(`${packed({ alg: 'HS256' })}.${body}`, (text) => createHmac('sha256', client.client_secret).update(text).digest()),
    claims: `${head}.${packed({ ...claims, name: 'another' })}.${signature}`,
    audience: saying({ aud: 'another' }),
    issuer: saying({ iss: `${claims.iss}/` }),
    nonce: saying({ nonce: 'another' }),
    subject: saying({ sub: 'another' }),
    yesterday: later(-86_400),
    tomorrow: later(86_400),
    minutes: later(300),
    upn: saying({ upn: 'anna@corp.test' }),
  }[how];
}

async function signIn(context) {
  if (!context.query.login) {
    context.body = '<!doctype html><title>Corp</title><form><input name="login" aria-label="Name" autofocus><button>Go</button></form>';
    return;
  }
  const [name, accountId = name, address] = context.query.login.split('/');
  addresses.set(accountId, address);
  names.set(accountId, name);
  const { params } = await provider.interactionDetails(context.req, context.res);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  context.redirect(await provider.interactionResult(context.req, context.res, result));
}

/** Returns true if it has answered in the product's place. */
async function imitate(context, product) {
  const answer = (status, body) => Boolean(Object.assign(context, { status }, { body }));
  if (product === 'adfs' && context.path === '/me') return answer(401, '');
  if (product === 'overloaded' && context.path === '/me') return answer(503, '');
  if (product === 'keyless' && context.path === '/jwks') return answer(200, {});
  if (context.path !== '/token' || !/^(authentik|casdoor)/.test(product)) return false;
  const isCode = new URLSearchParams(await text(context.req)).get('grant_type') === 'authorization_code';
  const isRight = context.get('authorization') === `Basic ${btoa('chat:Secret.123')}`;
  // authentik refuses a redirect URI like a secret. Casdoor checks a code before the secret, and an application may lack refresh tokens.
  if (product === 'authentik') return answer(400, { error: isCode || !isRight ? 'invalid_client' : 'invalid_grant' });
  if (!isCode && product === 'casdoor-code-only') return answer(400, { error: 'unsupported_grant_type' });
  return answer(400, { error: isCode || isRight ? 'invalid_grant' : 'invalid_client' });
}

provider.use(async (context, next) => {
  if (existsSync(`${folder}/imitate`) && (await imitate(context, readFileSync(`${folder}/imitate`, 'utf8')))) return;
  if (context.path.startsWith('/interaction/')) return signIn(context);
  await next();
  if (context.body?.id_token && existsSync(`${folder}/spoil`)) {
    context.body.id_token = spoiled(context.body.id_token, readFileSync(`${folder}/spoil`, 'utf8'));
  }
});

const tls = { key: readFileSync(`${folder}/server.key`), cert: readFileSync(`${folder}/server.pem`) };
createServer(tls, provider.callback()).listen(Number(port), '127.0.0.1');
