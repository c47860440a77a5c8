/**
 * The steps of `swarm node add`: checks a host, installs swarm-ts on it over ssh, and joins it to the swarm. A "build"
 * is an exact version of swarm-ts, and `view` is a snapshot of the swarm's nodes.
 */
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { getNodeName } from '../../model/node/name.js';
import type { Node, NodeRole } from '../../proto/types.js';
import type { App } from '../app.js';
import type { ManagedHost } from './host.js';
import type { HostPool } from './host-pool.js';
import { storeSshAddress } from './label.js';
import { readOwnPackage } from './packages.js';
import { isOlderVersion } from './release.js';
import { listManagers, type SwarmView } from './view.js';
import { pollUntilHealthy } from './wait.js';
import { findProblemSeenByManagers } from './node-health.js';

/** Long, because a new manager must first receive the whole cluster state. */
const READY_TIMEOUT_MS: Millis = 120_000;

/**
 * Returns the host's node if the host is already in this swarm, or undefined if the host may join. Changes nothing. If
 * the host's daemon does not answer, an inspection of its state directory (`survey`) shows whether it belongs to a
 * swarm (`hasIdentity`). Throws HOST_TAKEN.
 */
export async function findExistingNode(
  host: ManagedHost,
  view: SwarmView,
  clusterId: string,
): Promise<Node | undefined> {
  const hostTakenError = (why: string): SwarmError => swarmError('HOST_TAKEN', { host: host.name, why });
  if (!(await host.hasDaemonTraces())) return undefined;
  const status = await host.status();
  if (!status) {
    if (!(await host.survey()).hasIdentity) return undefined;
    throw hostTakenError(
      'is in a swarm, but its swarmd does not answer: "swarm restart-daemon" or "swarmd" there starts it',
    );
  }
  if (status.state === 'inactive') return undefined;
  if (status.state !== 'active')
    throw hostTakenError(`is in a swarm, in the state "${status.state}": see "swarm info" there`);
  if (status.cluster_id !== clusterId) throw hostTakenError('is a node of another swarm');
  const node = view.nodes.find(({ id }) => id === status.node_id);
  if (!node) throw hostTakenError('was removed from this swarm, but has not left it');
  return node;
}

/** Returns the newest build among the managers. A node with an older build could not become a manager. */
export function getNewestManagerBuild(view: SwarmView): string {
  const builds = listManagers(view).map(({ description }) => description?.swarm_version ?? '');
  return builds.reduce((newest, build) => (isOlderVersion(newest, build) ? build : newest), '');
}

/** Returns the package of a build, in base64: this command's own package, or a manager's. Throws PACKAGE_MISSING. */
export async function fetchPackage({ io }: App, build: string, view: SwarmView, hosts: HostPool): Promise<string> {
  if (io.version === build) return (await readOwnPackage(io)).archive;
  const managers = listManagers(view).filter(({ description }) => description?.swarm_version === build);
  const failures: string[] = [];
  for (const manager of managers.toSorted(
    (a, b) => Number(b.id === hosts.connectedNodeId) - Number(a.id === hosts.connectedNodeId),
  )) {
    try {
      return await hosts.openNode(manager).pack(build);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      failures.push(`\n${getNodeName(manager)}: ${getErrorMessage(error)}`);
    }
  }
  throw swarmError('PACKAGE_MISSING', { build, lines: failures.join('') });
}

export interface JoinHostOptions {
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
 * Installs a package, given in base64, on a host that is in no swarm, and makes it the host's `swarm` and `swarmd`
 * commands (`adopt`). Returns the folder of those commands.
 */
export async function installPackage(host: ManagedHost, archive: string): Promise<string> {
  const build = await host.unpack(archive);
  // After `swarm leave` or a failed join, a daemon of another build may still be running. Restart it with the new
  // build, and do not roll back if that fails (`mayGoBack`). The host is in no swarm, so it has neither a cluster
  // version (`level`) nor an unlock key. `finish` then deletes the host's record of the previous build.
  const runningBuild = (await host.status())?.version ?? build;
  if (runningBuild !== build) {
    const failure = await host.switchTo({
      from: { build: runningBuild, level: 0 },
      to: build,
      mayGoBack: false,
      unlockKey: '',
    });
    if (failure !== '') throw swarmError('INSTALLER_FAILED', { host: host.name, why: failure });
    await host.finish();
  }
  return host.adopt(build);
}

/** Joins, and waits until the node is ready. Returns the node. */
export async function addNode(
  app: App,
  host: ManagedHost,
  { role, token, manager, flags, bin }: JoinHostOptions,
): Promise<Node> {
  const report = (text: string): void => app.io.err(`${host.name}: ${text}\n`);
  report(`joining as a ${role}`);
  const { code, stderr } = await host.runSwarm(bin, ['join', ...flags, '--token', token, manager]);
  const id = (await host.status())?.node_id ?? '';
  // A join that fails at its test of the tunnels leaves a member, for which the next run only repeats the test.
  if (id !== '') await storeSshAddress(app, id, host.name);
  if (code !== 0)
    throw swarmError('INSTALLER_FAILED', { host: host.name, why: `"swarm join" has failed:\n${stderr.trim()}` });
  for (const line of stderr.split('\n').filter(Boolean)) report(line);
  if (id === '') throw swarmError('INSTALLER_FAILED', { host: host.name, why: 'swarmd has ended after the join' });
  return waitUntilReady(app, host, id);
}

/** Throws NODE_NOT_READY. */
export async function waitUntilReady(app: App, host: ManagedHost, id: string): Promise<Node> {
  let node: Node | undefined;
  const problem = await pollUntilHealthy(
    app.io.clock,
    async () => findProblemSeenByManagers((node = await app.cluster.getNode({ ref: id }))),
    {
      timeout: READY_TIMEOUT_MS,
    },
  );
  if (problem !== undefined) throw swarmError('NODE_NOT_READY', { host: host.name, why: problem });
  return must(node, 'a node that is ready');
}
