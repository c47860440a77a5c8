/**
 * Finds credentials for an image's registry in the same places as the docker CLI: the `auths` in $DOCKER_AUTH_CONFIG,
 * then config.json in $DOCKER_CONFIG or ~/.docker, with its `auths`, `credHelpers` and `credsStore`. Encodes them as
 * the Engine API takes them in X-Registry-Auth (API reference, "Authentication"): base64url of the JSON of an
 * AuthConfig.
 */
import { join } from 'node:path';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { isMissingFile } from '../lib/files.js';
import { parseImageRegistry } from '../model/image/reference.js';
import type { Io } from './app.js';

const AUTH_ENV_VARIABLE = 'DOCKER_AUTH_CONFIG';
/**
 * A credential helper returns this as the user name if the secret is an identity token
 * (docker/docker-credential-helpers).
 */
const TOKEN_USER = '<token>';

export type CredentialSources = Pick<Io, 'env' | 'readFile' | 'runHelper'>;

type Json = Readonly<Record<string, unknown>>;

interface AuthConfig {
  username?: string;
  password?: string;
  serveraddress?: string;
  identitytoken?: string;
  registrytoken?: string;
}

/** Returns the encoded credentials for the image's registry, or "" if there are none. Throws REGISTRY_CREDENTIALS. */
export async function findRegistryAuth(io: CredentialSources, image: string): Promise<string> {
  const authConfig =
    readFromEnvironment(io, parseImageRegistry(image)) ?? (await readFromDockerConfig(io, parseImageRegistry(image)));
  return authConfig ? Buffer.from(JSON.stringify(authConfig)).toString('base64url') : '';
}

/** Reads $DOCKER_AUTH_CONFIG, with which a CI pipeline passes credentials without a file. */
function readFromEnvironment({ env }: CredentialSources, server: string): AuthConfig | undefined {
  const text = env[AUTH_ENV_VARIABLE];
  return text
    ? readAuths(asRecord(parseConfig(text, server, AUTH_ENV_VARIABLE)['auths']), server, AUTH_ENV_VARIABLE)
    : undefined;
}

async function readFromDockerConfig(io: CredentialSources, server: string): Promise<AuthConfig | undefined> {
  const path = join(io.env['DOCKER_CONFIG'] || join(io.env['HOME'] ?? '/root', '.docker'), 'config.json');
  const config = readConfig(io, server, path);
  const helper = asRecord(config['credHelpers'])[server] ?? config['credsStore'];
  return typeof helper === 'string' && helper !== ''
    ? runCredentialHelper(io, helper, server, path)
    : readAuths(asRecord(config['auths']), server, path);
}

function readConfig(io: CredentialSources, server: string, path: string): Json {
  let text: string;
  try {
    text = io.readFile(path);
  } catch (error) {
    if (isMissingFile(error)) return {};
    throw swarmError('REGISTRY_CREDENTIALS', { server, path, detail: getErrorMessage(error) }, { cause: error });
  }
  return text.trim() === '' ? {} : parseConfig(text, server, path); // an empty file is valid
}

function parseConfig(text: string, server: string, path: string): Json {
  try {
    return asRecord(JSON.parse(text));
  } catch {
    // The parser's own message contains some of the text, which may be a secret.
    throw swarmError('REGISTRY_CREDENTIALS', { server, path, detail: 'it is not JSON' });
  }
}

/** A key of `auths` may also be a URL of the registry, as older programs wrote it. */
function readAuths(auths: Json, server: string, path: string): AuthConfig | undefined {
  const key = server in auths ? server : Object.keys(auths).find((name) => extractHost(name) === extractHost(server));
  if (key === undefined) return undefined;
  const entry = asRecord(auths[key]);
  const getString = (name: string): string => (typeof entry[name] === 'string' ? entry[name] : '');
  const authConfig: AuthConfig = {
    username: getString('username'),
    password: getString('password'),
    serveraddress: key,
  };
  if (getString('auth') !== '') {
    const [, user, password] = /^([^:]+):(.*)$/s.exec(Buffer.from(getString('auth'), 'base64').toString()) ?? [];
    if (user === undefined || password === undefined) {
      throw swarmError('REGISTRY_CREDENTIALS', { server, path, detail: '"auth" is not base64 of user:password' });
    }
    Object.assign(authConfig, { username: user, password: password.replace(/\0+$/, '') });
  }
  if (getString('identitytoken') !== '') authConfig.identitytoken = getString('identitytoken');
  if (getString('registrytoken') !== '') authConfig.registrytoken = getString('registrytoken');
  return authConfig.username || authConfig.identitytoken || authConfig.registrytoken ? authConfig : undefined;
}

/**
 * Runs docker-credential-<helper>. Its protocol: the server on stdin, and JSON with ServerURL, Username and Secret on
 * stdout.
 */
async function runCredentialHelper(
  io: CredentialSources,
  helper: string,
  server: string,
  path: string,
): Promise<AuthConfig | undefined> {
  const createError = (detail: string) => swarmError('REGISTRY_CREDENTIALS', { server, path, detail });
  if (!/^[\w.-]+$/.test(helper)) throw createError(`"${helper}" is not a valid name of a credential helper`);
  const program = `docker-credential-${helper}`;
  const { code, output } = await io.runHelper(program, ['get'], server);
  if (code !== 0) {
    if (/credentials not found/.test(output)) return undefined;
    throw createError(
      `${program} ended with ${code === undefined ? 'no answer' : `exit code ${code}`}: ${output.trim()}`,
    );
  }
  let response: Json;
  try {
    response = asRecord(JSON.parse(output));
  } catch {
    throw createError(`${program} did not answer with JSON`); // the output may contain a secret
  }
  const { Username: username, Secret: secret } = response;
  if (typeof username !== 'string' || typeof secret !== 'string')
    throw createError(`${program} did not return a Username and a Secret`);
  if (username === '' && secret === '') return undefined;
  if (username === TOKEN_USER) return { identitytoken: secret, serveraddress: server };
  return { username, password: secret, serveraddress: server };
}

const extractHost = (name: string): string => name.replace(/^[a-z]+:\/\//, '').replace(/\/.*$/, '');

function asRecord(value: unknown): Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Json) : {};
}
