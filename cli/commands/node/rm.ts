/**
 * `swarm node rm`: removes nodes from the cluster, and warns about the data in volumes and folders that is lost with
 * them.
 */
import { getErrorMessage, hasCode, swarmError } from '../../../lib/errors.js';
import { collectItems } from '../../../lib/listing.js';
import { indexAddressOwners } from '../../../model/node/address-owner.js';
import { listNodeFaults } from '../../../model/node/faults.js';
import { listRemovedNodeFolderWarnings } from '../../../model/warnings/data-left.js';
import { listNodeRemovalWarnings, listRescueAdvice } from '../../../model/warnings/node-removal.js';
import { fetchVolumeContext } from '../../../model/warnings/volume-context.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { listAllServices } from '../volume/records.js';
import { createClusterContext } from '../../cluster-client.js';
import { confirm } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import { runForEach, type AddCommand } from '../shared.js';
import { getNodeName } from '../../../model/node/name.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning, formatPromptedRisk } from '../../render/warning.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<node...>', 'host names, ids or beginnings of ids')
    .option('-f, --force', 'Force remove a node from the swarm')
    .addOption(createYesOption('Do not ask if it has the only copy of a host folder, or a writer on shared storage'))
    .action(
      app.action<{ force?: boolean }>(async (refs, { force = false }) => {
        let isAnyNodeUp = false;
        const warn = (warnings: readonly string[]): void =>
          warnings.forEach((text) => printWarning(app.io, createWarning('node_removal_effect', text)));
        /** For nodes whose removal was refused: what --force would lose. Printed after the errors. */
        const forceWarnings: string[] = [];
        const code = await runForEach(app, refs, async (ref) => {
          const node = await app.cluster.getNode({ ref });
          const { warnings, rescue } = await collectDataWarnings(app, node);
          const newOwner = await fetchNewAddressOwner(app, node);
          await removeWithConsent(app, ref, force).catch((error: unknown) => {
            isAnyNodeUp ||= hasCode(error, 'NODE_NOT_DOWN') && !newOwner;
            if (hasCode(error, 'NODE_NOT_DOWN') || hasCode(error, 'NODE_IS_MANAGER'))
              forceWarnings.push(...warnings, ...rescue);
            throw error;
          });
          app.io.out(`${ref}\n`);
          warn([...listRunningContainerWarnings(node, newOwner), ...warnings]);
        });
        warn(forceWarnings);
        if (isAnyNodeUp) app.io.err('Run "swarm leave" on the node first. If you cannot, use --force.\n');
        return code;
      }),
    );
};

async function removeWithConsent(app: App, ref: string, force: boolean): Promise<void> {
  try {
    await app.cluster.removeNode({ ref, force, accept_data_risk: app.assumesYes });
  } catch (error) {
    if (!hasCode(error, 'NODE_HAS_DATA')) throw error;
    if (!(await confirm(app, formatPromptedRisk(`${getErrorMessage(error)}. Continue?`))))
      throw swarmError('NODE_REMOVAL_UNCONFIRMED', { node: ref });
    await app.cluster.removeNode({ ref, force, accept_data_risk: true });
  }
}

/** Returns warnings about the data that is lost with the node, and advice on how to rescue that data first. */
async function collectDataWarnings(app: App, node: Node): Promise<{ warnings: string[]; rescue: string[] }> {
  const context = createClusterContext(app);
  const volumeContext = await fetchVolumeContext(context);
  const warnings = [
    ...listNodeRemovalWarnings(node, volumeContext, await listAllServices(app)),
    ...(await listRemovedNodeFolderWarnings(context, node)),
  ];
  return { warnings, rescue: listRescueAdvice(node, volumeContext) };
}

async function fetchNewAddressOwner(app: App, node: Node): Promise<Node | undefined> {
  const { nodes } = await app.cluster.listNodes({ filters: {} });
  return indexAddressOwners(await collectItems(nodes))(node);
}

/**
 * The managers reject the agent of a removed node, but the agent does not stop its containers. On a host that is
 * another node now, `swarm leave` would remove the wrong ones.
 */
function listRunningContainerWarnings(node: Node, newOwner: Node | undefined): string[] {
  if (newOwner)
    return listNodeFaults(newOwner, 'former_swarm').map(
      ({ text, advice }) => `its host is node ${getNodeName(newOwner)} now, and still has ${text}. ${advice}.`,
    );
  if (node.status.state !== 'ready') return [];
  return [
    `node ${getNodeName(node)} is still running, and so are its containers. To stop them, run "swarm leave" on that node.`,
  ];
}
