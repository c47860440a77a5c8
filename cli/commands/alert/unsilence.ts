/**
 * `swarm alert unsilence`: ends a silence (a period in which alerts are muted, as in Alertmanager), so that alerts
 * about a service, stack or node, or about the whole cluster, are sent again.
 */
import { describeSilenceScope } from '../../../model/health/muting.js';
import type { AddCommand } from '../shared.js';
import { parseSilenceTarget } from './silence.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[service|stack|node]')
    .addHelpText('after', '\nWithout a name, it ends the silence of the whole cluster. Other silences stay.')
    .action(
      app.action(async (operands) => {
        const silence = await app.cluster.endSilence({ target: parseSilenceTarget(operands) });
        app.io.out(`The silence of ${describeSilenceScope(silence)} has ended.\n`);
      }),
    );
};
