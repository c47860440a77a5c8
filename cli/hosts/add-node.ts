/**
 * The steps of `swarm node add`: checks a host, installs swarm-ts on it over ssh, and joins it to the swarm. A "build"
 * is an exact version of swarm-ts.
 */
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import { nodeName } from '../../model/node/name.js';
import type { Node, NodeRole } from '../../proto/types.js';
import type { App } from '../app.js';
import type { Host } from './host.js';
import type { Hosts } from './hosts.js';
import { rememberAddress } from './label.js';
import { ownPackage } from './packages.js';
import { isOlder } from './release.js';
import { managersOf, type SwarmView } from './view.js';
import { untilHealthy } from './wait.js';
import { problemSeenByManagers } from './node-health.js';

/** Long, because a new manager must first receive the whole cluster state. */
const READY_MS: Millis = 120_000;

/**
 * Returns the host's node if the host is already in this swarm, or undefined if the host may join. Changes nothing.
 * Throws HOST_TAKEN.
 */
export async function nodeOn(host: Host, view: SwarmView, clusterId: string): Promise<Node | undefined> {
  const taken = (why: string): SwarmError => swarmError('HOST_TAKEN', { host: host.name, why });
  if (!(await host.hasTraces())) return undefined;
  const status = await host.status();
  if (!status) {
    if (!(await host.survey()).hasIdentity) return undefined;
    throw taken('is in a swarm, but its swarmd does not answer: "swarm restart-daemon" or "swarmd" there starts it');
  }
  if (status.state === 'inactive') return undefined;
  if (status.state !== 'active') throw taken(`is in a swarm, in the state "${status.state}": see "swarm info" there`);
  if (status.cluster_id !== clusterId) throw taken('is a node of another swarm');
  const node = view.nodes.find(({ id }) => id === status.node_id);
  if (!node) throw taken('was removed from this swarm, but has not left it');
  return node;
}

/** Returns the newest build among the managers. A node with an older build could not become a manager. */
export function buildOf(view: SwarmView): string {
  const builds = managersOf(view).map(({ description }) => description?.swarm_version ?? '');
  return builds.reduce((newest, build) => (isOlder(newest, build) ? build : newest), '');
}

/** Returns the package of a build, in base64: this command's own package, or a manager's. Throws PACKAGE_MISSING. */
export async function packageOf({ io }: App, build: string, view: SwarmView, hosts: Hosts): Promise<string> {
  if (io.version === build) return (await ownPackage(io)).archive;
  const managers = managersOf(view).filter(({ description }) => description?.swarm_version === build);
  const failures: string[] = [];
  for (const manager of managers.toSorted((a, b) => Number(b.id === hosts.entry) - Number(a.id === hosts.entry))) {
    try {
      return await hosts.of(manager).pack(build);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      failures.push(`\n${nodeName(manager)}: ${messageOf(error)}`);
    }
  }
  throw swarmError('PACKAGE_MISSING', { build, lines: failures.join('') });
}

export interface Joining {
  role: NodeRole;
  token: string;
  /** host:port of a manager. */
  manager: string;
  /** Additional arguments for `swarm join`. */
  flags: readonly string[];
  /** The host's folder with the `swarm` program, as `installPackage` returns it. */
  bin: string;
}

/**
 * Installs a package, given in base64, on a host that is in no swarm. Returns the folder of the installed `swarm`
 * program.
 */
export async function installOn(host: Host, archive: string): Promise<string> {
  const build = await host.unpack(archive);
  // A daemon of another build may still be running, after `swarm leave` or a failed join.
  const runs = (await host.status())?.version ?? build;
  if (runs !== build) {
    const why = await host.switchTo({ from: { build: runs, level: 0 }, to: build, mayGoBack: false, unlockKey: '' });
    if (why !== '') throw swarmError('INSTALLER_FAILED', { host: host.name, why });
    await host.finish();
  }
  return host.adopt(build);
}

/** Joins, and waits until the node is ready. Returns the node. */
export async function addNode(app: App, host: Host, { role, token, manager, flags, bin }: Joining): Promise<Node> {
  const say = (text: string): void => app.io.err(`${host.name}: ${text}\n`);
  say(`joining as a ${role}`);
  const { code, stderr } = await host.swarm(bin, ['join', ...flags, '--token', token, manager]);
  if (code !== 0)
    throw swarmError('INSTALLER_FAILED', { host: host.name, why: `"swarm join" has failed:\n${stderr.trim()}` });
  for (const line of stderr.split('\n').filter(Boolean)) say(line);
  const id = (await host.status())?.node_id ?? '';
  if (id === '') throw swarmError('INSTALLER_FAILED', { host: host.name, why: 'swarmd has ended after the join' });
  await rememberAddress(app, id, host.name);
  return untilReady(app, host, id);
}

/** Throws NODE_NOT_READY. */
export async function untilReady(app: App, host: Host, id: string): Promise<Node> {
  let node: Node | undefined;
  const why = await untilHealthy(
    app.io.clock,
    async () => problemSeenByManagers((node = await app.cluster.getNode({ ref: id }))),
    {
      timeout: READY_MS,
    },
  );
  if (why !== undefined) throw swarmError('NODE_NOT_READY', { host: host.name, why });
  return must(node, 'a node that is ready');
}
