/** The TCP ports on which our own programs listen. A published port must not take their connections. */
import { isIP } from 'node:net';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { isEveryAddress } from './served-at.js';

/** The default port of `swarm ui`, on loopback. It is between the port of the cluster and that of etcd. */
export const LOCAL_PAGE_PORT = 2378;

type Flag = '--listen-addr' | '--api' | '--ui' | '--metrics';
const OF_MANAGERS: readonly string[] = ['--listen-addr', '--api'] satisfies Flag[];

/** Converts the addresses in swarmd's flags to listeners. */
export const listenersAt = (flags: Partial<Record<Flag, HostPort | undefined>>): OwnListener[] =>
  Object.entries(flags).flatMap(([flag, at]) => (at?.port ? { flag, address: addressOf(at.host), port: at.port } : []));

/** Returns "" for all addresses. A host name counts as all addresses, since it may resolve to any. */
function addressOf(host: string): string {
  if (isEveryAddress(host) || isIP(host) === 0 || host.includes('%')) return '';
  return isIP(host) === 4 ? host : new URL(`http://[${host}]`).hostname.slice(1, -1);
}

export const listensOnWorkers = ({ flag }: OwnListener): boolean => !OF_MANAGERS.includes(flag);

/**
 * Returns the listeners of managers only, since a worker's report must not restrict the whole swarm. Each node also
 * protects its own ports locally.
 */
export const listenersOfManagers = (nodes: Iterable<Node>): OwnListener[] =>
  [...nodes].flatMap(({ manager_status: manager, description }) => (manager && description?.listeners) ?? []);
