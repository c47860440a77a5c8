import { hasCode } from '../../../lib/errors.js';
import { foldersOfRemoved } from '../../../model/warnings/data-left.js';
import { removalWarnings, rescueAdvice } from '../../../model/warnings/node-removal.js';
import { volumeFacts } from '../../../model/warnings/volume-facts.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { listAllServices } from '../volume/records.js';
import { contextOf } from '../../cluster-client.js';
import { forEach, type AddCommand } from '../shared.js';
import { nodeName } from '../../../model/node/name.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<node...>', 'host names, ids or beginnings of ids')
    .option('-f, --force', 'Force remove a node from the swarm')
    .action(
      app.action<{ force?: boolean }>(async (refs, { force = false }) => {
        let isUp = false;
        const warn = (warnings: readonly string[]): void =>
          warnings.forEach((text) => app.io.err(`Warning: ${text}\n`));
        /** For nodes whose removal was refused: what --force would lose. Printed after the errors. */
        const ofRefused: string[] = [];
        const code = await forEach(app, refs, async (ref) => {
          const before = await app.cluster.getNode({ ref });
          const { warnings, rescue } = await dataOf(app, before);
          await app.cluster.removeNode({ ref, force }).catch((error: unknown) => {
            isUp ||= hasCode(error, 'NODE_NOT_DOWN');
            if (hasCode(error, 'NODE_NOT_DOWN') || hasCode(error, 'NODE_IS_MANAGER'))
              ofRefused.push(...warnings, ...rescue);
            throw error;
          });
          app.io.out(`${ref}\n`);
          warn(before.status.state === 'ready' ? [stillRuns(nodeName(before)), ...warnings] : warnings);
        });
        warn(ofRefused);
        if (isUp) app.io.err('Run "swarm leave" on the node first. If you cannot, use --force.\n');
        return code;
      }),
    );
};

/** Returns warnings about the data that is lost with the node, and advice on how to rescue that data first. */
async function dataOf(app: App, node: Node): Promise<{ warnings: string[]; rescue: string[] }> {
  const context = contextOf(app);
  const facts = await volumeFacts(context);
  if (!facts) return { warnings: [], rescue: [] };
  const warnings = [
    ...removalWarnings(node, facts, await listAllServices(app)),
    ...(await foldersOfRemoved(context, node, facts)),
  ];
  return { warnings, rescue: rescueAdvice(node, facts) };
}

/** The managers reject the agent of a removed node, but the agent does not stop its containers. */
const stillRuns = (name: string): string =>
  `node ${name} is still running, and so are its containers. To stop them, run "swarm leave" on that node.`;
