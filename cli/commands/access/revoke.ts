import { forEach, type AddCommand } from '../shared.js';
import { KINDS, SHOWN_BY } from './ls.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name|id...>')
    .addHelpText(
      'after',
      '\nA name means all of its certificates, sign-ins and links. Their connections close at once.\nA command that they have started in a task may keep running, until "swarm service update --force" replaces the task.',
    )
    .action(
      app.action((refs) =>
        forEach(app, refs, async (ref) => {
          const { grants } = await app.cluster.revokeGrants({ ref, with_certificates: true }, SHOWN_BY);
          for (const { id, name, credential } of grants)
            app.io.out(`The ${KINDS[credential]} ${id} of ${name} has ended.\n`);
        }),
      ),
    );
};
