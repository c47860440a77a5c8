/**
 * Builds /etc/resolv.conf for a task that is only in internal networks. No I/O.
 *
 * A container normally asks its engine's resolver, which forwards to the agent's name server. The fix for
 * CVE-2024-29018 turned that forwarding off in internal networks, until Engine 26.1.3 restored it. Distributions have
 * backported the fix under unchanged version numbers. So on all earlier engines, these tasks ask the agent directly.
 */
import { posix } from 'node:path';
import type { ContainerSpec } from '../../proto/types.js';
import type { TaskNetworking } from '../engine/config/networking.js';
import type { TaskFile } from './task-files.js';

const RESOLV_CONF = '/etc/resolv.conf';
const FORWARDS_SINCE = '26.1.3';
/** See chown(2). Every user may read the file. */
const UNCHANGED_OWNER = { uid: -1, gid: -1 };

/** Whether an engine of this version is certain to forward DNS queries in internal networks. */
export const forwardsInternalQueries = (engineVersion: string): boolean =>
  engineVersion.localeCompare(FORWARDS_SINCE, 'en', { numeric: true }) >= 0;

/**
 * Returns undefined if the engine's own file works, or if the task mounts one. A task that joins the network namespace
 * of another passes the networking and the `ownerSpec` of that task. It needs a copy of its own, since the engine would
 * let it write to the owner's file, and so fill the tmpfs.
 */
export function buildResolvConf(
  spec: ContainerSpec,
  { nameservers, isInternal }: TaskNetworking,
  engineVersion: string,
  ownerSpec = spec,
): TaskFile | undefined {
  if (!isInternal || nameservers.length === 0 || forwardsInternalQueries(engineVersion)) return undefined;
  if (mountsResolvConf(spec) || mountsResolvConf(ownerSpec)) return undefined;
  const { search = [], options = [] } = ownerSpec.dns_config ?? {};
  const domains = search.filter((domain) => domain !== '.');
  const lines = [
    ...nameservers.map((address) => `nameserver ${address}`),
    ...(domains.length > 0 ? [`search ${domains.join(' ')}`] : []),
    // As in the engine's file, a service's name is tried before the search domains.
    `options ${[...options.filter((option) => !option.startsWith('ndots:')), 'ndots:0'].join(' ')}`,
  ];
  const data = Buffer.from(`${lines.join('\n')}\n`);
  return { path: 'resolv.conf', target: RESOLV_CONF, ...UNCHANGED_OWNER, mode: 0o644, data };
}

function mountsResolvConf({ mounts, project_mounts, secrets, configs }: ContainerSpec): boolean {
  const targets = [
    ...[...mounts, ...project_mounts].map(({ target }) => target),
    ...[...secrets, ...configs].flatMap(({ file }) => file?.name ?? []),
  ];
  return targets.some((target) => posix.resolve('/', target) === RESOLV_CONF);
}
