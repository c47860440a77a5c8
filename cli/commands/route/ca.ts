/**
 * `swarm route ca`: prints the root certificate of the cluster's internal CA, which signs the reverse proxy's TLS
 * certificates for private host names.
 */
import { swarmError } from '../../../lib/errors.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.addHelpText(
    'after',
    `
Browsers and other clients must trust this root for private names, and for routes with tls=internal.

Examples:
  swarm route ca > swarm-root.crt
  curl --cacert swarm-root.crt https://wiki.internal`,
  );
  command.action(
    app.action(async () => {
      const { internal_root: root } = await app.cluster.listRoutes({});
      if (root === '') throw swarmError('NO_INTERNAL_ROOT', {});
      app.io.out(`${root.trimEnd()}\n`);
    }),
  );
};
