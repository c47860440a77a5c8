/** `swarm alert test`: sends a test message to alert channels (the destinations that receive the cluster's alerts). */
import { swarmError } from '../../../lib/errors.js';
import { runForEach, type AddCommand } from '../shared.js';
import { listChannels } from './channels.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[channel...]', 'default: all').action(
    app.action(async (operands) => {
      const refs = operands.length > 0 ? operands : (await listChannels(app)).map(({ spec }) => spec.name);
      if (refs.length === 0) throw swarmError('USAGE', { why: 'there is no channel. Add one with "swarm alert add"' });
      return runForEach(app, refs, async (ref) => {
        await app.cluster.testAlertChannel({ ref });
        app.io.out(`${ref}: delivered\n`);
      });
    }),
  );
};
