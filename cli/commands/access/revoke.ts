/**
 * `swarm access revoke`: ends grants, by name or id. A grant is the managers' record of one client certificate, one
 * sign-in to the web UI or one sign-in link.
 */
import { runForEach, type AddCommand } from '../shared.js';
import { CREDENTIAL_LABELS, ACCESS_CALL_OPTIONS } from './ls.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name|id...>')
    .addHelpText(
      'after',
      '\nA name means all of its certificates, sign-ins and links. Their connections close at once.\nA command that they have started in a task may keep running, until "swarm service update --force" replaces the task.',
    )
    .action(
      app.action((refs) =>
        runForEach(app, refs, async (ref) => {
          const { grants } = await app.cluster.revokeGrants({ ref, with_certificates: true }, ACCESS_CALL_OPTIONS);
          for (const { id, name, credential } of grants)
            app.io.out(`The ${CREDENTIAL_LABELS[credential]} ${id} of ${name} has ended.\n`);
        }),
      ),
    );
};
