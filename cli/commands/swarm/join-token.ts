/**
 * `swarm join-token`: prints the token with which a worker or a manager joins the swarm. With --rotate, replaces the
 * token first.
 */
import { Argument } from 'commander';
import { findNode } from '../node/self.js';
import type { AddCommand } from '../shared.js';
import { formatJoinInstructions } from './options.js';
import { getJoinToken } from './token.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .addArgument(new Argument('<worker|manager>').choices(['worker', 'manager']))
    .option('-q, --quiet', 'Only display token')
    .option('--rotate', 'Rotate join token')
    .action(
      app.action<{ quiet?: boolean; rotate?: boolean }>(async ([operand], { quiet, rotate }) => {
        const role = operand === 'manager' ? 'manager' : 'worker';
        let cluster = await app.cluster.getCluster({});
        if (rotate) {
          const { version, spec, root_ca: previous } = cluster;
          const request = { version: version.index, spec, [`rotate_${role}_token`]: true };
          const key = `${role}_join_token` as const;
          /**
           * If the response is lost, `isApplied` tells whether the rotation has happened. `checkCommand` is how the
           * user can find that out.
           */
          const options = {
            isApplied: (current: { root_ca: { [key in typeof key]: string } | null }) =>
              current.root_ca?.[key] !== previous[key],
            checkCommand: `swarm join-token ${role}`,
          };
          cluster = await app.cluster.updateCluster(request, options);
          if (!quiet) app.io.out(`Successfully rotated ${role} join token.\n\n`);
        }
        const token = getJoinToken(cluster, role);
        if (quiet) {
          app.io.out(`${token}\n`);
        } else {
          const self = await findNode(app, 'self');
          app.io.out(formatJoinInstructions(role, token, self.manager_status?.addr ?? ''));
        }
      }),
    );
};
