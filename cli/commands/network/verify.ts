/**
 * `swarm network verify`: compares the networking that each node has really set up with what the managers have stored,
 * and probes the network paths between nodes.
 */
import { exitCodes } from '../../exit-codes.js';
import { compareNaturally } from '../../../lib/human.js';
import { isNetworkStateCorrect, renderNetworkVerification } from '../../render/network-verify.js';
import { toFormatOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <string>', "Format output: 'json' or a Go template such as '{{.Hostname}}'")
    .addHelpText(
      'after',
      `
Asks each node which addresses, published ports and DNS names are really set up there, and compares them with
those that the managers have stored. Each node also probes its paths to other nodes: one that is blocked or loses
large packets is a difference, and one that is only narrow gets a note. The exit code is 1 if a node differs or
does not answer.`,
    )
    .action(
      app.action<{ format?: string }>(async (_, { format }) => {
        const { nodes } = await app.cluster.verifyNetworks({});
        nodes.sort((a, b) => compareNaturally(a.hostname, b.hostname));
        app.io.out(toFormatOutput(renderNetworkVerification(nodes, format ?? ''), format));
        return nodes.every(isNetworkStateCorrect) ? exitCodes.done : exitCodes.failed;
      }),
    );
};
