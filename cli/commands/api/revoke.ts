/**
 * `swarm api revoke`: revokes all client certificates for the Docker API. `checkCommand` is suggested to the user if
 * the call's outcome is unknown.
 */
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .addHelpText(
      'after',
      '\nWithin half a minute, managers close all connections that use these certificates. Nodes, tasks and join tokens stay as they are.\n"swarm access revoke" ends a single certificate.',
    )
    .action(
      app.action(async () => {
        await app.cluster.issueApiCertificate({ revoke: true }, { checkCommand: 'swarm access ls' });
        app.io.out(
          'All certificates for the Docker API are revoked. Within half a minute, every manager refuses them. "swarm access add" makes new ones.\n',
        );
      }),
    );
};
