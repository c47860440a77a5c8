/** `swarm alert silence`: mutes the alerts about a service, a stack, a node or the whole cluster for a given time. */
import { swarmError } from '../../../lib/errors.js';
import { describeSilenceScope } from '../../../model/health/muting.js';
import { parseDuration } from '../../flags/units.js';
import type { AddCommand } from '../shared.js';

/**
 * Returns "" for the whole cluster. Rejects an empty operand, which is more likely an unset shell variable than a
 * request to silence everything.
 */
export function parseSilenceTarget([target]: readonly string[]): string {
  if (target?.trim() === '')
    throw swarmError('MISSING_FIELD', { field: 'name', expected: 'a service, stack or node, or no operand at all' });
  return target?.trim() ?? '';
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[service|stack|node]')
    .requiredOption('--for <duration>', 'How long it lasts, such as 30m or 2h')
    .option('--comment <text>', 'Why, for others who see it in "swarm status"')
    .addHelpText(
      'after',
      `
Without a name, it silences the whole cluster. It also covers the services that fail with the named one.
What is still wrong at its end is announced then. A second silence of the same name replaces the first.
If a name has two meanings, write service/NAME, stack/NAME or node/NAME.

Example:
  swarm alert silence worker-2 --for 2h --comment "new disk"`,
    )
    .action(
      app.action<{ for: string; comment?: string }>(async (operands, { for: durationText, comment = '' }) => {
        const duration = parseDuration('--for', durationText);
        const request = { target: parseSilenceTarget(operands), duration, comment: comment.trim() };
        const silence = await app.cluster.setSilence(request);
        app.io.out(`No alerts about ${describeSilenceScope(silence)} until ${silence.until}.\n`);
      }),
    );
};
