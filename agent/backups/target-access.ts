/**
 * Computes what restic needs in its container to reach a backup target: credential files, options, mounts and the
 * network. Pure.
 */
import type { MountSettings } from 'dockerode';
import { validateTargetSpec, type TargetAddress } from '../../model/volume/repository.js';
import { limits } from '../../lib/limits.js';
import type { BackupTargetSpec } from '../../proto/types.js';

/**
 * The paths in restic's container that the owner of the backed-up volume must not be able to read. A task can replace a
 * folder of its volume with a symlink while restic reads it. restic then follows the link, and would back up what it
 * points to. So all these paths are in a folder with a random name (`root`), which a task cannot guess and which
 * backups exclude.
 */
export interface ResticContainerLayout {
  root: string;
  /** A tmpfs with the credentials. */
  secrets: string;
  /** The mount point of the target, if the target is a folder. */
  target: string;
  /** In the tmpfs. Stands in for `target` (linked-repository.ts). */
  links: string;
  cache: string;
  /** Leads to the repository, if that is held by a node. */
  socket: string;
  /** The options of `restic backup` that exclude `root`, whichever path leads there. */
  excludeOptions: string[];
}

/** `name` must be random, used for only one container, and never shown to users. */
export function createContainerLayout(name: string): ResticContainerLayout {
  const root = `/${name}`;
  const excludeOptions = ['--exclude', name];
  return {
    root,
    secrets: `${root}/secrets`,
    target: `${root}/target`,
    links: `${root}/secrets/links`,
    cache: `${root}/cache`,
    socket: `${root}/socket`,
    excludeOptions,
  };
}

export interface TargetAccess {
  address: TargetAddress | { kind: 'held'; text: string };
  /** The target's address as the container sees it. */
  containerAddress: string;
  /** The files in the `secrets` tmpfs, by name. No other field contains credentials. */
  files: Record<string, string>;
  /** The command that starts restic. Its arguments are appended. */
  program: string[];
  /** Options that every restic command gets. */
  options: string[];
  env: string[];
  mounts: MountSettings[];
  needsNetwork: boolean;
}

/** Throws if the target's address is invalid. */
export function buildTargetAccess(target: BackupTargetSpec, layout: ResticContainerLayout): TargetAccess {
  const address = validateTargetSpec(target);
  const { files = {}, options = [], ...overrides } = ACCESS_BY_KIND[address.kind](target, layout, address.text);
  return {
    address,
    containerAddress: address.text,
    program: ['restic'],
    env: [],
    mounts: [],
    needsNetwork: true,
    ...overrides,
    files: { password: target.credentials?.password ?? '', ...files },
    options: ['--password-file', `${layout.secrets}/password`, ...options],
  };
}

/** For a repository of the built-in target. `socket` is the path on the host. */
export function buildHeldAccess(
  { credentials }: BackupTargetSpec,
  layout: ResticContainerLayout,
  { socket, holderName }: { socket: string; holderName: string },
): TargetAccess {
  const connections = `rest.connections=${limits.held_restic_connections}`;
  return {
    address: { kind: 'held', text: `node:${holderName}` },
    containerAddress: `rest:http+unix://${layout.socket}:`,
    program: ['restic'],
    env: [],
    mounts: [{ Type: 'bind', Source: socket, Target: layout.socket }],
    needsNetwork: false,
    files: { password: credentials?.password ?? '' },
    options: ['--password-file', `${layout.secrets}/password`, '--option', connections],
  };
}

const ACCESS_BY_KIND: Record<
  TargetAddress['kind'],
  (target: BackupTargetSpec, layout: ResticContainerLayout, address: string) => Partial<TargetAccess>
> = {
  folder: (_, { target }, path) => ({
    containerAddress: target,
    // Unlike the older `Binds` syntax, `Mounts` never creates a missing source folder.
    mounts: [{ Type: 'bind', Source: path, Target: target }],
    needsNetwork: false,
  }),

  s3: ({ credentials, ca_certificate: certificate, region }, { secrets }) => {
    // In the AWS credentials file (INI format), triple quotes keep "#" and ";" from starting a comment.
    const formatSetting = (name: string, value = ''): string => `${name} = """${value.trim()}"""\n`;
    const id = formatSetting('aws_access_key_id', credentials?.access_key_id);
    const secret = formatSetting('aws_secret_access_key', credentials?.secret_access_key);
    const hasCertificate = certificate.trim() !== '';
    return {
      files: {
        s3: `[default]\n${id}${secret}`,
        ...(hasCertificate && { certificate: normalizeLineEndings(certificate) }),
      },
      options: hasCertificate ? ['--cacert', `${secrets}/certificate`] : [],
      env: [
        `AWS_SHARED_CREDENTIALS_FILE=${secrets}/s3`,
        // If the credentials file is unusable, restic queries the cloud's metadata service. This variable makes it fail
        // instead.
        'AWS_CONTAINER_CREDENTIALS_FULL_URI=none',
        ...(region.trim() === '' ? [] : [`AWS_DEFAULT_REGION=${region.trim()}`]),
      ],
    };
  },

  sftp: ({ credentials, known_hosts: knownHosts }, { secrets }) => ({
    files: {
      key: normalizeLineEndings(credentials?.ssh_key ?? ''),
      known_hosts: normalizeLineEndings(knownHosts),
      ssh: normalizeLineEndings(buildSshConfig(secrets)),
    },
    program: ['sh', '-c', buildScriptWithSshLog(`${secrets}/ssh.log`), 'sh'],
    options: ['--option', `sftp.args=-F ${secrets}/ssh -E ${secrets}/ssh.log`],
  }),
};

/**
 * restic forwards ssh's output, but mixed with the server's banner, and restic may exit before it has read the line
 * with the cause. So ssh writes its own messages to a file, which is printed after a failure.
 */
const buildScriptWithSshLog = (log: string): string =>
  `: >${log}; restic "$@" || { code=$?; cat ${log} >&2; exit $code; }`;

const buildSshConfig = (secrets: string): string => `
BatchMode yes
IdentityFile ${secrets}/key
IdentitiesOnly yes
StrictHostKeyChecking yes
UserKnownHostsFile ${secrets}/known_hosts
GlobalKnownHostsFile /dev/null
UpdateHostKeys no
ServerAliveInterval ${limits.restic_stall_ms / 4000}
ServerAliveCountMax 4`;

/** `ssh` rejects a key with CRLF line endings, or without a final newline. */
const normalizeLineEndings = (text: string): string => `${text.replaceAll('\r\n', '\n').trim()}\n`;
