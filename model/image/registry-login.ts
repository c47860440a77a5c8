/**
 * Decides which registry may receive a service's login (its registry credentials). A registry that got another
 * registry's password could abuse it.
 */
import { parseImageRegistry } from './reference.js';
import type { ContainerSpec } from '../../proto/types.js';

const DOCKER_HUB = 'docker.io';
/** Other names of Docker Hub, in image references and in the logins of clients. */
const DOCKER_HUB_ALIASES = new Set([
  'index.docker.io',
  'registry-1.docker.io',
  'registry.docker.io',
  'registry.hub.docker.com',
  'hub.docker.com',
]);

export const isSameRegistry = (image: string, other: string): boolean => getImageHost(image) === getImageHost(other);

/**
 * Returns the container's login if it is for the registry of `image`, and otherwise "". A login is for the registry in
 * its `serveraddress`. That may differ from the registry of the container's image, since a client may send any login
 * with any image. A login that names no registry is for the registry of the container's image.
 */
export function selectRegistryLogin(image: string, container: Pick<ContainerSpec, 'image' | 'pull_options'>): string {
  const login = container.pull_options?.registry_auth ?? '';
  if (login === '') return '';
  const loginHost = normalizeRegistryHost(readLoginField(login, 'serveraddress')) || getImageHost(container.image);
  return loginHost === getImageHost(image) ? login : '';
}

const SECRET_FIELDS = ['password', 'auth', 'identitytoken', 'registrytoken'] as const;

/**
 * Whether the login contains a credential. Docker's clients also send a login for a registry to which nobody has logged
 * in.
 */
export const hasLoginSecret = (login: string): boolean =>
  SECRET_FIELDS.some((field) => readLoginField(login, field) !== '');

/** Returns "" if the login has no such field. Engines match field names case-insensitively. */
export function readLoginField(
  login: string,
  field: 'serveraddress' | 'username' | (typeof SECRET_FIELDS)[number],
): string {
  let fields: unknown;
  try {
    fields = JSON.parse(Buffer.from(login, 'base64url').toString());
  } catch {
    return ''; // engines ignore a login that they cannot parse
  }
  const value: unknown = Object.entries(fields ?? {}).find(([name]) => name.toLowerCase() === field)?.[1];
  return typeof value === 'string' ? value : '';
}

const getImageHost = (image: string): string => normalizeRegistryHost(parseImageRegistry(image));

/** Returns the same host for all spellings of a registry's address, which may be a URL. */
function normalizeRegistryHost(address: string): string {
  const host = address
    .toLowerCase()
    .replace(/^[a-z]+:\/\//, '')
    .replace(/\/.*$/s, '')
    .replace(/:443$/, '');
  return DOCKER_HUB_ALIASES.has(host) ? DOCKER_HUB : host;
}
