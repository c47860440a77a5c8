import { unary } from '../../call.js';
import { forEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<channel...>').action(
    app.action((refs) =>
      forEach(app, refs, async (ref) => {
        await unary(app.control, 'RemoveAlertChannel', { ref }, { shownBy: 'swarm alert ls' });
        app.io.out(`${ref}\n`);
      }),
    ),
  );
};
