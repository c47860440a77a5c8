/**
 * `secret rm` and `config rm`. Warns if a stored revision uses the secret or config, since a rollback to that revision
 * will no longer work.
 */
import { plural } from '../../../lib/format.js';
import type { RevisionNumbers } from '../../../proto/gen/swarm/v1/RevisionNumbers.js';
import { readRevisionNeeds } from '../../../stackfiles/deploy/history.js';
import { contextOf } from '../../cluster-client.js';
import { forEach, type AddCommand } from '../shared.js';
import type { PayloadKind } from './kind.js';

export function addPayloadRm(kind: PayloadKind): AddCommand {
  return (command, app) => {
    command.argument(`<${kind.word}...>`, 'names, ids or beginnings of ids').action(
      app.action(async (refs) => {
        const { payloads } = await readRevisionNeeds(contextOf(app));
        return forEach(app, refs, async (ref) => {
          const id = payloads.length > 0 ? (await kind.get(app, ref)).id : undefined;
          await kind.remove(app, ref);
          app.io.out(`${ref}\n`);
          const lost = payloads.find((payload) => payload.id === id)?.revisions.map(named);
          if (lost) app.io.err(`Warning: without ${kind.word} ${ref}, no rollback can restore ${lost.join('; ')}\n`);
        });
      }),
    );
  };
}

const named = ({ kind, name, numbers }: RevisionNumbers): string =>
  `${plural(numbers.length, 'revision')} ${numbers.join(', ')} of ${kind} ${name}`;
