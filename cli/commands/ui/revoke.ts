/**
 * `swarm ui revoke`: ends sign-ins to the web UI and unused sign-in links, by name or id. The managers record each of
 * them as a "grant".
 */
import { ACCESS_CALL_OPTIONS } from '../access/ls.js';
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name|id...>')
    .addHelpText('after', '\nA name means all of its sign-ins and links. Their open tabs and terminals close at once.')
    .action(
      app.action((refs) =>
        runForEach(app, refs, async (ref) => {
          const { grants } = await app.cluster.revokeGrants({ ref }, ACCESS_CALL_OPTIONS);
          for (const { id, name, credential } of grants)
            app.io.out(`The ${credential === 'link' ? 'link' : 'sign-in'} ${id} of ${name} has ended.\n`);
        }),
      ),
    );
};
