/** Removes the containers and networks of a node that leaves its cluster. */
import { isTaskContainer } from '../engine/own-containers.js';
import { hasCode, getErrorMessage } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import { NODE_LABEL } from '../engine/labels.js';
import type { Engine } from './engine/engine.js';
import { NodeNetworkController } from './network/network-controller.js';
import { NO_NETWORK_CALLBACKS, type NetworksOptions } from './network/options.js';
import type { SqliteRecovery } from './sqlite/recovery.js';
import { stopContainerIfExists } from './task/removal.js';

/**
 * Stops and removes all containers that this node's agent has created. Throws ENGINE_UNREACHABLE. A container that the
 * engine refuses to remove stays: as with Docker, this does not keep the node from leaving its cluster.
 */
export async function removeAllContainers(
  engine: Engine,
  nodeId: string,
  log: Log,
  sqlite?: SqliteRecovery,
): Promise<void> {
  const containers = (await engine.listContainers({ [NODE_LABEL]: nodeId })).filter(isTaskContainer);
  const removals = await Promise.allSettled(
    containers.map(async ({ id }) => {
      await stopContainerIfExists(engine, id);
      await sqlite?.recover(id);
      await engine.removeContainer(id, { keepVolumes: true }); // an anonymous volume may be the only copy of its data
      await sqlite?.forget(id);
    }),
  );
  for (const [i, removal] of removals.entries()) {
    if (removal.status === 'fulfilled') continue;
    if (!hasCode(removal.reason, 'ENGINE_REFUSED') && !hasCode(removal.reason, 'SQLITE_LOG_UNRECOVERED'))
      throw removal.reason;
    log.error({ container: containers[i]?.id, err: getErrorMessage(removal.reason) }, 'cannot remove a container');
  }
}

/**
 * Removes all networks that a stopped agent has created. Remove its containers first. Returns a description of what
 * could not be removed; "" if nothing is left.
 */
export async function removeAllNetworks(
  options: Pick<NetworksOptions, 'nodeId' | 'engine' | 'commands' | 'stateDir' | 'clock' | 'random' | 'log'>,
): Promise<string> {
  const noopNameServer = { update: () => undefined, listen: () => Promise.resolve(''), close: () => Promise.resolve() };
  const networks = new NodeNetworkController({
    ...options,
    ...NO_NETWORK_CALLBACKS,
    sendSyn: undefined,
    sendProbe: undefined,
    ownPort: () => undefined,
    listeners: [],
    selfAddr: () => '',
    nameServer: noopNameServer,
  });
  await networks.close();
  const { err, left: leftovers } = await networks.removeAll();
  if (err !== '') options.log.error({ err }, 'cannot remove all networks');
  return leftovers;
}
