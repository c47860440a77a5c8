/** The flags of `swarm stack follow` that are stored. Secrets come from files, since `ps` shows arguments. */
import { Option, type Command } from 'commander';
import { swarmError } from '../../lib/errors.js';
import { ADAPTIVE_INTERVAL } from '../../model/follow/spec.js';
import { parseImageRegistry } from '../../model/image/reference.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import type { FollowStackRequest } from '../../proto/gen/swarm/v1/FollowStackRequest.js';
import type { FollowSpec, StackFollow } from '../../proto/types.js';
import type { Io } from '../app.js';
import { collectValues } from '../flags/define.js';
import { createChoiceParser } from '../flags/scripting.js';
import { parseDuration } from '../flags/units.js';
import { findRegistryAuth } from '../registry-auth.js';

export interface FollowSettingFlags {
  branch?: string;
  folder?: string;
  composeFile?: string[];
  envFile?: string[];
  profile?: string[];
  role?: FollowSpec['role'];
  share?: string[];
  buildNode?: string;
  interval?: string;
  caFile?: string;
  webUrl?: string;
  tokenFile?: string;
  hostKey?: string;
  registryAuth?: string[];
}

const createOptions = (): Option[] => [
  new Option('-b, --branch <name>', 'The branch to follow (default main)'),
  new Option('--folder <path>', 'The folder of the repository in which the deploy runs (default: its top)'),
  new Option(
    '-c, --compose-file <path>',
    'A Compose file, by its path from that folder (default: as in "stack deploy")',
  ).argParser(collectValues),
  new Option('--env-file <path>', 'A file of the repository with variables for the stack files').argParser(
    collectValues,
  ),
  new Option('--profile <name>', 'Also include services of this profile').argParser(collectValues),
  new Option(
    '--role <role>',
    'The rights of a commit: "deploy" for this stack, or "admin", which is root on every node (default "deploy")',
  ).argParser(createChoiceParser('--role', ['deploy', 'admin'])),
  new Option('--share <kind:name>', 'Something of others that the stack may use, such as network:proxy').argParser(
    collectValues,
  ),
  new Option('--build-node <node>', 'The node that builds images (default: the leader)'),
  new Option(
    '--interval <duration>',
    'Time between polls, or "auto": from 2s after a commit to 15s when quiet (default "auto")',
  ),
  new Option('--token-file <file>', 'File with an access token, for HTTPS and for commit statuses, or - for stdin'),
  new Option('--ca-file <file>', "CA certificate, if the server's certificate is from a private CA"),
  new Option(
    '--web-url <url>',
    'SSH: where the same host serves its pages, for commit statuses (default https://HOST)',
  ),
  new Option('--host-key <fingerprint>', "SSH: pin the server's key only if it has this fingerprint (SHA256:...)"),
  new Option(
    '--registry-auth <registry>',
    "Store this machine's login for a registry, such as ghcr.io, for private images",
  ).argParser(collectValues),
];

export function addSettingOptions(command: Command): void {
  for (const option of createOptions()) command.addOption(option);
}

export const hasSettings = (flags: FollowSettingFlags): boolean =>
  createOptions().some((option) => option.attributeName() in flags);

/** With a URL, the settings that no flag gives return to their defaults. An empty value clears a setting. */
export async function buildFollowRequest(
  io: Io,
  { stack, url, stored }: { stack: string; url: string | undefined; stored: StackFollow | undefined },
  flags: FollowSettingFlags,
): Promise<Omit<FollowStackRequest, 'dry_run'>> {
  const base = url === undefined && stored ? stored.spec : makeStackFollow({ spec: { url: url ?? '' } }).spec;
  const splitList = (values: string[] | undefined): string[] | undefined =>
    values
      ?.flatMap((value) => value.split(','))
      .map((value) => value.trim())
      .filter(Boolean);
  const { caFile, interval, role = base.role } = flags;
  const spec: FollowSpec = {
    url: base.url,
    branch: flags.branch ?? base.branch,
    folder: flags.folder ?? base.folder,
    compose_files: splitList(flags.composeFile) ?? base.compose_files,
    env_files: flags.envFile?.filter(Boolean) ?? base.env_files,
    profiles: splitList(flags.profile) ?? base.profiles,
    role,
    shared: splitList(flags.share) ?? (role === 'admin' ? [] : base.shared),
    build_node: flags.buildNode?.trim() ?? base.build_node,
    interval: interval === undefined ? base.interval : parseInterval(interval),
    ca_certificate: caFile === undefined ? base.ca_certificate : caFile && io.readFile(caFile),
    web_url: flags.webUrl ?? base.web_url,
  };
  const registries = splitList(flags.registryAuth);
  const dropped = registries === undefined ? [] : (stored?.registries ?? []);
  return {
    stack,
    spec,
    token: flags.tokenFile === undefined ? '' : await readToken(io, flags.tokenFile),
    host_key_fingerprint: flags.hostKey ?? '',
    registry_logins: {
      ...Object.fromEntries(dropped.map((name) => [name, ''])),
      ...(await readLogins(io, registries)),
    },
  };
}

const parseInterval = (text: string): number =>
  text === '' || text === ADAPTIVE_INTERVAL ? 0 : parseDuration('--interval', text);

async function readToken(io: Io, file: string): Promise<string> {
  const token = (file === '-' ? await io.readSecret('Token: ') : io.readFile(file)).trim();
  if (token === '') throw swarmError('USAGE', { why: `${file === '-' ? 'stdin' : file} has no token` });
  return token;
}

async function readLogins(io: Io, registries: readonly string[] = []): Promise<Record<string, string>> {
  const logins: Record<string, string> = {};
  for (const registry of registries) {
    const image = `${registry.replace(/^https?:\/\/|\/.*$/g, '').toLowerCase()}/image`;
    const login = await findRegistryAuth(io, image);
    if (login === '')
      throw swarmError('USAGE', {
        why: `this machine has no login for ${registry}. Run "docker login ${registry}" first`,
      });
    logins[parseImageRegistry(image)] = login;
  }
  return logins;
}
