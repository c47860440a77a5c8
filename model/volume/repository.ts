/** Where restic stores backups: the address of a backup target, and the repositories below it. */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { BackupTargetSpec } from '../../proto/types.js';

/**
 * restic's own image. It includes `ssh`. Versions before 0.18 do not report their errors as JSON. The tag names one
 * release, since we parse restic's messages, and `latest` could change them under an installed swarm.
 */
export const DEFAULT_RESTIC_IMAGE = 'restic/restic:0.18.1';

/** Takes the place of a volume id for the repository of the managers' backups. No volume name begins with "_". */
export const MANAGERS_VOLUME_ID = '_managers';

/**
 * The folder of the index. Since restic cannot list the repositories of a target, the index is an extra repository with
 * one snapshot for each of them.
 */
export const INDEX_FOLDER = '_index';

/** `text` is the address in restic's syntax, without a slash at its end. */
export type TargetAddress =
  | { kind: 's3'; text: string }
  | { kind: 'sftp'; text: string; user: string; host: string; port: number }
  | { kind: 'folder'; text: string };

export interface RepositoryName {
  clusterId: string;
  /** `Volume.id`, or MANAGERS_VOLUME_ID. */
  volumeId: string;
}

const S3_FORM = 's3:https://HOST/BUCKET/PATH';
const SFTP_FORMS = 'sftp:USER@HOST:/PATH or sftp://USER@HOST:PORT//PATH';
const SSH_PORT = 22;
const PORT_MAX = 65535;
/** A name or an IPv4 address, or an IPv6 address in brackets. `ssh` would read a leading "-" as an option. */
const HOST = String.raw`(?<host>\w[\w.-]*|\[[\da-fA-F:.]+\])`;
const USER = String.raw`(?<user>\w[\w.@-]*)`;
const S3 = new RegExp(String.raw`^(?<scheme>https?://)?${HOST}(?::(?<port>\d+))?/(?<path>[^/].*)$`, 'i');
const SFTP_URL = new RegExp(String.raw`^//${USER}@${HOST}(?::(?<port>\d+))?/(?<path>.+)$`);
const SFTP_SHORT = new RegExp(String.raw`^${USER}@(?<host>\w[\w.-]*):(?<path>.+)$`);

/** Throws INVALID_FIELD or INVALID_SPEC. No message repeats an address that may contain a password. */
export function parseTargetAddress(input: string): TargetAddress {
  const address = input.trim();
  if (!address.startsWith('/') && hasPassword(address)) {
    const problem = 'the address of a backup target must not contain a password or a key, since everybody can see it';
    throw swarmError('INVALID_SPEC', { problem });
  }
  if (/\p{Cc}/u.test(address))
    throw createAddressError(JSON.stringify(address).slice(1, -1), 'it has a control character');
  if (address.split('/').includes('..')) throw createAddressError(address, 'write the path without ".."');
  const text = address.replace(/(?<!\/)\/+$/, '');
  if (address.startsWith('/')) {
    if (text === '') throw createAddressError(address, 'name a folder below it');
    return { kind: 'folder', text };
  }
  const [, scheme = '', rest = ''] = /^(\w+):(.*)$/.exec(text) ?? [];
  if (scheme.toLowerCase() === 's3') return parseS3(address, rest);
  if (scheme.toLowerCase() === 'sftp') return parseSftp(address, rest);
  throw createAddressError(address, `use ${S3_FORM}, ${SFTP_FORMS}, or the absolute path of a folder on the nodes`);
}

/**
 * Whether the address contains "USER:PASSWORD@" (the password may contain slashes), or a query string, as signed URLs
 * do.
 */
function hasPassword(address: string): boolean {
  const rest = address.replace(/^(\w+:)?(\w+:(?=\/\/))?(\/\/)?/, '');
  return /^[^/@:[]*:(?!\d*\/)[^@]*@/.test(rest) || /\?.*=/.test(rest);
}

function parseS3(address: string, rest: string): TargetAddress {
  // Other tools write s3://BUCKET/PATH. restic would mistake that bucket for a host.
  if (rest.startsWith('//'))
    throw createAddressError(address, `name the server too: ${S3_FORM}. That of Amazon is s3.REGION.amazonaws.com`);
  const { scheme = '', port, path } = S3.exec(rest)?.groups ?? {};
  if (path === undefined) throw createAddressError(address, `use ${S3_FORM}. The path may be left out`);
  validateUrlParts(address, port, path);
  return { kind: 's3', text: `s3:${scheme.toLowerCase()}${rest.slice(scheme.length)}` };
}

function parseSftp(address: string, rest: string): TargetAddress {
  const { user, host, port, path } = (SFTP_URL.exec(rest) ?? SFTP_SHORT.exec(rest))?.groups ?? {};
  if (user === undefined || host === undefined || path === undefined)
    throw createAddressError(address, `use ${SFTP_FORMS}`);
  if (rest.startsWith('//')) validateUrlParts(address, port, path);
  else if (/^\d+[:/]/.test(path)) throw createAddressError(address, 'with a port, use sftp://USER@HOST:PORT//PATH');
  if (path.startsWith('~'))
    throw createAddressError(address, 'leave out "~/": a relative path begins in the home folder');
  const name = host.replace(/^\[|\]$/g, '');
  return { kind: 'sftp', text: `sftp:${rest}`, user, host: name, port: port === undefined ? SSH_PORT : Number(port) };
}

function validateUrlParts(address: string, port: string | undefined, path: string): void {
  if (port !== undefined && (Number(port) < 1 || Number(port) > PORT_MAX))
    throw createAddressError(address, `a port is a number from 1 to ${PORT_MAX}`);
  if (/[?#%]/.test(path)) throw createAddressError(address, 'its path must not contain "?", "#" or "%"');
}

const createAddressError = (value: string, expected: string): SwarmError =>
  swarmError('INVALID_FIELD', { field: 'address of a backup target', value, expected });

/**
 * Checks that the target has all credentials that its kind needs, and returns its parsed address. Throws MISSING_FIELD,
 * and the errors of `parseTargetAddress`.
 */
export function validateTargetSpec({ address: text, credentials, known_hosts }: BackupTargetSpec): TargetAddress {
  const address = parseTargetAddress(text);
  const requireField = (value: string | undefined, field: string, expected: string): void => {
    if (!value?.trim()) throw swarmError('MISSING_FIELD', { field, expected });
  };
  requireField(credentials?.password, 'the password', 'it encrypts the backups');
  if (address.kind === 's3') {
    // Without keys, restic would ask the cloud's metadata service, and so use the rights of the host.
    requireField(credentials?.access_key_id, 'the id of the access key', 'an S3 target needs it');
    requireField(credentials?.secret_access_key, 'the secret access key', 'an S3 target needs it');
  } else if (address.kind === 'sftp') {
    requireField(credentials?.ssh_key, 'the private SSH key', 'an SFTP target needs one without a passphrase');
    const port = address.port === SSH_PORT ? '' : `-p ${address.port} `;
    requireField(known_hosts, 'the host key of the server', `"ssh-keyscan ${port}${address.host}" prints it`);
  }
  return address;
}

/** Returns the folder of a repository below the address of its target. */
export const formatRepositoryFolder = ({ clusterId, volumeId }: RepositoryName): string =>
  `${escapeFolderName(clusterId)}/${escapeFolderName(volumeId)}`;

/** Returns the address that users give to restic: ADDRESS/CLUSTER_ID/VOLUME_ID. */
export const formatRepositoryAddress = (address: string, name: RepositoryName): string =>
  `${parseTargetAddress(address).text}/${formatRepositoryFolder(name)}`;

/** Returns the address of a backup target, given the address of one of its repositories. */
export const extractTargetAddress = (repository: string): string => repository.split('/').slice(0, -2).join('/');

export const extractRepositoryFolder = (repository: string): string => repository.split('/').slice(-2).join('/');

/**
 * An id may contain a node's name, which can be any text. Unsafe bytes become "=" and two hex digits. With "%" as the
 * escape character, restic would decode them in some addresses and not in others.
 */
const escapeFolderName = (id: string): string =>
  id.replace(/^\.|[^\w.@-]/gu, (character) => Buffer.from(character).toString('hex').replace(/../g, '=$&'));
