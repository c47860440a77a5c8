/** How restic in its container reaches a target: files, options, mounts and the network. Pure. */
import type { MountSettings } from 'dockerode';
import { checkedAddress, type TargetAddress } from '../../model/volume/repository.js';
import { limits } from '../../lib/limits.js';
import type { BackupTargetSpec } from '../../proto/types.js';

/** A tmpfs in the container, with the credentials. */
export const SECRETS = '/run/restic';
/** Where the container has a target that is a folder. */
export const TARGET = '/target';

export interface Access {
  address: TargetAddress;
  /** The address as the container sees it. */
  inside: string;
  /** Content of SECRETS, by name. Nothing else contains credentials. */
  files: Record<string, string>;
  /** Starts restic with the arguments that follow. */
  program: string[];
  /** Options of every command of restic. */
  options: string[];
  env: string[];
  mounts: MountSettings[];
  needsNetwork: boolean;
}

/** Throws as `checkedAddress`. */
export function accessTo(target: BackupTargetSpec): Access {
  const address = checkedAddress(target);
  const { files = {}, options = [], ...rest } = KINDS[address.kind](target, address.text);
  return {
    address,
    inside: address.text,
    program: ['restic'],
    env: [],
    mounts: [],
    needsNetwork: true,
    ...rest,
    files: { password: target.credentials?.password ?? '', ...files },
    options: ['--password-file', `${SECRETS}/password`, ...options],
  };
}

const KINDS: Record<TargetAddress['kind'], (target: BackupTargetSpec, address: string) => Partial<Access>> = {
  folder: (_, path) => ({
    inside: TARGET,
    // Unlike the older form of a bind, this one never creates the folder.
    mounts: [{ Type: 'bind', Source: path, Target: TARGET }],
    needsNetwork: false,
  }),

  s3: ({ credentials, ca_certificate: certificate, region }) => {
    // Three quotes keep "#" and ";" from starting a comment.
    const setting = (name: string, value = ''): string => `${name} = """${value.trim()}"""\n`;
    const id = setting('aws_access_key_id', credentials?.access_key_id);
    const secret = setting('aws_secret_access_key', credentials?.secret_access_key);
    const hasCertificate = certificate.trim() !== '';
    return {
      files: { s3: `[default]\n${id}${secret}`, ...(hasCertificate && { certificate: asText(certificate) }) },
      options: hasCertificate ? ['--cacert', `${SECRETS}/certificate`] : [],
      env: [
        `AWS_SHARED_CREDENTIALS_FILE=${SECRETS}/s3`,
        // If the file is of no use, restic asks the cloud's metadata service. With this, it fails instead.
        'AWS_CONTAINER_CREDENTIALS_FULL_URI=none',
        ...(region.trim() === '' ? [] : [`AWS_DEFAULT_REGION=${region.trim()}`]),
      ],
    };
  },

  sftp: ({ credentials, known_hosts: knownHosts }) => ({
    files: { key: asText(credentials?.ssh_key ?? ''), known_hosts: asText(knownHosts), ssh: asText(SSH_CONFIG) },
    program: ['sh', '-c', WITH_SSH_LOG, 'sh'],
    options: ['--option', `sftp.args=-F ${SECRETS}/ssh -E ${SSH_LOG}`],
  }),
};

/**
 * restic passes on what ssh prints, but mixed with the server's banner, and it may end before it has read the line with
 * the cause. So ssh writes its own messages to a file, which is printed after a failure.
 */
const SSH_LOG = `${SECRETS}/ssh.log`;
const WITH_SSH_LOG = `: >${SSH_LOG}; restic "$@" || { code=$?; cat ${SSH_LOG} >&2; exit $code; }`;

const SSH_CONFIG = `
BatchMode yes
IdentityFile ${SECRETS}/key
IdentitiesOnly yes
StrictHostKeyChecking yes
UserKnownHostsFile ${SECRETS}/known_hosts
GlobalKnownHostsFile /dev/null
UpdateHostKeys no
ServerAliveInterval ${limits.restic_stall_ms / 4000}
ServerAliveCountMax 4`;

/** `ssh` refuses a key with CRLF, or without the end of its last line. */
const asText = (text: string): string => `${text.replaceAll('\r\n', '\n').trim()}\n`;
