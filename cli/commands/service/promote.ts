/**
 * `swarm service promote`: continues an update that has started its canaries and waits for approval. Canaries are tasks
 * of the new version that run beside the old tasks.
 */
import type { Promotion } from '../../../proto/gen/swarm/v1/Promotion.js';
import type { Service } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { parseCount } from '../../flags/units.js';
import { addWaitOptions, waitForConvergence, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';

/** The number of the stored version, of the service or of its stack, that the canaries must run. */
type ExpectedRevision = Pick<Promotion, 'revision' | 'stack_revision'>;

/**
 * Atomically promotes the canaries of all `services`. The managers refuse if the canaries do not run the `expected`
 * revision, or, without `expected`, if a service has changed since it was read.
 */
export async function promoteCanaries(
  app: App,
  services: readonly Service[],
  expected: ExpectedRevision | undefined,
): Promise<void> {
  const promotions = services.map(({ id, version }) => ({ ref: id, ...(expected ?? { version: version.index }) }));
  const checkCommand = `swarm service ps ${services.map(({ spec }) => spec.name).join(' ')}`;
  await app.cluster.promote({ promotions }, { checkCommand });
}

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service>', 'name, id or the beginning of an id');
  command.option('--revision <number>', 'Promote only if the canaries run this revision of the service');
  addWaitOptions(command);
  command.addHelpText(
    'after',
    `
Lets an update that holds for its canaries continue, and waits until it is complete.
To abort it instead, use "swarm service rollback", or "swarm stack rollback" if a deploy has begun it.

Examples:
  swarm service promote web
  swarm service promote --revision 7 web`,
  );
  command.action(
    app.action<WaitFlags & { revision?: string }>(async ([ref = ''], flags) => {
      const expected =
        flags.revision === undefined ? undefined : { revision: parseCount('--revision', flags.revision) };
      const service = await app.cluster.getService({ ref });
      await promoteCanaries(app, [service], expected);
      app.io.out(`${ref}\n`);
      const { id, spec } = service;
      return waitForConvergence(
        app,
        { services: [{ id, name: spec.name }], hint: `swarm service ps ${spec.name}` },
        flags,
      );
    }),
  );
};
