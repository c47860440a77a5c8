import { forEach, type AddCommand } from '../shared.js';
import { SHOWN_BY } from './ls.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name|id...>')
    .addHelpText('after', '\nA name means all of its sign-ins and links. Their open tabs and terminals close at once.')
    .action(
      app.action((refs) =>
        forEach(app, refs, async (ref) => {
          const { grants } = await app.cluster.revokeGrants({ ref }, SHOWN_BY);
          for (const { id, name, credential } of grants)
            app.io.out(`The ${credential === 'link' ? 'link' : 'sign-in'} ${id} of ${name} has ended.\n`);
        }),
      ),
    );
};
