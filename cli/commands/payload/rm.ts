/**
 * `swarm secret rm` and `swarm config rm`. "Payload" is the common term for a secret and a config. The cluster stores
 * earlier versions (revisions) of stacks and services for rollbacks. The command warns if a revision uses the removed
 * secret or config, since a rollback to that revision will no longer work.
 */
import { pluralize } from '../../../lib/format.js';
import type { RevisionNumbers } from '../../../proto/gen/swarm/v1/RevisionNumbers.js';
import { runForEach, type AddCommand } from '../shared.js';
import type { PayloadClient } from './kind.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

export function addPayloadRm(client: PayloadClient): AddCommand {
  return (command, app) => {
    command.argument(`<${client.noun}...>`, 'names, ids or beginnings of ids').action(
      app.action(async (refs) => {
        const { payloads: payloadsInRevisions } = await app.cluster.getRevisionNeeds({});
        return runForEach(app, refs, async (ref) => {
          const id = payloadsInRevisions.length > 0 ? (await client.get(app, ref)).id : undefined;
          await client.remove(app, ref);
          app.io.out(`${ref}\n`);
          const affectedRevisions = payloadsInRevisions
            .find((payload) => payload.id === id)
            ?.revisions.map(describeRevisions);
          if (affectedRevisions)
            printWarning(
              app.io,
              createWarning(
                'revision_loses_payload',
                `without ${client.noun} ${ref}, no rollback can restore ${affectedRevisions.join('; ')}`,
              ),
            );
        });
      }),
    );
  };
}

const describeRevisions = ({ kind, name, numbers }: RevisionNumbers): string =>
  `${pluralize(numbers.length, 'revision')} ${numbers.join(', ')} of ${kind} ${name}`;
