/**
 * The TCP ports on which swarmd and `swarm ui` listen. Each node reports its swarmd's ports to the managers as
 * "listeners", each with the flag that sets it. The managers need them because a service's published port must not take
 * over these ports.
 */
import { isIP } from 'node:net';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { isWildcardHost } from './served-at.js';

/** The default port of `swarm ui`, on loopback. It lies between the cluster port (2377) and etcd's port (2379). */
export const LOCAL_WEB_UI_PORT = 2378;

type ListenerFlag = '--listen-addr' | '--api' | '--ui' | '--metrics';
const MANAGER_ONLY_FLAGS: readonly string[] = ['--listen-addr', '--api'] satisfies ListenerFlag[];

/** Converts the addresses in swarmd's flags to listeners. */
export const toOwnListeners = (flags: Partial<Record<ListenerFlag, HostPort | undefined>>): OwnListener[] =>
  Object.entries(flags).flatMap(([flag, hostPort]) =>
    hostPort?.port ? { flag, address: normalizeListenAddress(hostPort.host), port: hostPort.port } : [],
  );

/** Returns "" for all addresses. A host name counts as all addresses, since it may resolve to any. */
function normalizeListenAddress(host: string): string {
  if (isWildcardHost(host) || isIP(host) === 0 || host.includes('%')) return '';
  return isIP(host) === 4 ? host : new URL(`http://[${host}]`).hostname.slice(1, -1);
}

export const listensOnWorkers = ({ flag }: OwnListener): boolean => !MANAGER_ONLY_FLAGS.includes(flag);

/**
 * Returns the listeners of managers only, since a worker must not be able to block a published port for the whole
 * swarm. Each node also protects its own ports locally.
 */
export const listManagerListeners = (nodes: Iterable<Node>): OwnListener[] =>
  [...nodes].flatMap(({ manager_status: manager, description }) => (manager && description?.listeners) ?? []);
