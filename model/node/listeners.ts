/** The TCP ports on which our own programs listen. A published port must not take their connections. */
import { isIP } from 'node:net';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { isEveryAddress } from './served-at.js';

/** The usual port of `swarm ui`, on loopback. It is between the port of the cluster and that of etcd. */
export const LOCAL_PAGE_PORT = 2378;

type Flag = '--listen-addr' | '--api' | '--ui' | '--metrics';
const OF_MANAGERS: readonly string[] = ['--listen-addr', '--api'] satisfies Flag[];

/** Takes the addresses in the flags of swarmd. */
export const listenersAt = (flags: Partial<Record<Flag, HostPort | undefined>>): OwnListener[] =>
  Object.entries(flags).flatMap(([flag, at]) => (at?.port ? { flag, address: addressOf(at.host), port: at.port } : []));

/** A name may stand for any address. */
function addressOf(host: string): string {
  if (isEveryAddress(host) || isIP(host) === 0 || host.includes('%')) return '';
  return isIP(host) === 4 ? host : new URL(`http://[${host}]`).hostname.slice(1, -1);
}

export const listensOnWorkers = ({ flag }: OwnListener): boolean => !OF_MANAGERS.includes(flag);

/**
 * Returns those of the managers. What a worker reports must not limit the whole swarm, so each node also keeps its own
 * ports by itself.
 */
export const listenersOfManagers = (nodes: Iterable<Node>): OwnListener[] =>
  [...nodes].flatMap(({ manager_status: manager, description }) => (manager && description?.listeners) ?? []);
