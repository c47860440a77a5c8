import { hasCode } from '../../../lib/errors.js';
import { unary } from '../../call.js';
import { removalWarnings, volumeRecords } from '../../../model/warnings/data-left.js';
import { contextOf } from '../../cluster-client.js';
import { forEach, getNode, type AddCommand } from '../shared.js';
import { nodeName } from '../../../model/node/name.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<node...>', 'host names, ids or beginnings of ids')
    .option('-f, --force', 'Force remove a node from the swarm')
    .action(
      app.action<{ force?: boolean }>(async (refs, { force = false }) => {
        let isUp = false;
        const code = await forEach(app, refs, async (ref) => {
          const before = await getNode(app, ref);
          const warnings = removalWarnings(
            { name: nodeName(before), node: before },
            await volumeRecords(contextOf(app)),
          );
          await unary(app.control, 'RemoveNode', { ref, force }).catch((error: unknown) => {
            isUp ||= hasCode(error, 'NODE_NOT_DOWN');
            throw error;
          });
          app.io.out(`${ref}\n`);
          if (before.status.state === 'ready') warnings.unshift(stillRuns(nodeName(before)));
          for (const warning of warnings) app.io.err(`Warning: ${warning}\n`);
        });
        if (isUp) app.io.err('Run "swarm leave" on the node first. If you cannot, use --force.\n');
        return code;
      }),
    );
};

/** The managers refuse the agent of a removed node, but the agent does not stop its containers. */
const stillRuns = (name: string): string =>
  `node ${name} is still running, and so are its containers. To stop them, run "swarm leave" on that node.`;
