import { hasCode, swarmError } from '../../../lib/errors.js';
import { isSameVersion, restoredSpec } from '../../../model/revision/version.js';
import { storedService } from '../../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { sameSpec } from '../../outcome.js';
import { rollbackLines } from '../../render/service-history.js';
import { asLines } from '../../render/visible.js';
import { addWaitOptions, converge, type WaitFlags } from '../await-services.js';
import { getService, listNetworks, type AddCommand } from '../shared.js';
import { listRevisions } from './history.js';

interface Options extends WaitFlags {
  to?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<service>', 'name, id or the beginning of an id')
    .option('--to <revision>', 'Return to this revision of "swarm service history", with the present replicas');
  command.addHelpText(
    'after',
    `
Without --to, the command undoes the last change, even if that was a scaling. It skips versions that did not run well.
The login for the registry never goes back. A job runs again, unless it has a schedule.

Examples:
  swarm service rollback web
  swarm service rollback --to 3 web`,
  );
  addWaitOptions(command).action(app.action<Options>(([ref = ''], options) => rollBack(app, ref, options)));
};

/** Restores an earlier specification, and waits until its tasks run. Throws NO_PREVIOUS_SPEC. */
export async function rollBack(app: App, ref: string, options: Options): Promise<ExitCode> {
  const number = options.to === undefined ? undefined : revisionNumber(options.to);
  const service = await getService(app, ref);
  const { id, version, spec } = service;
  // An older swarmd would ignore the number, and undo the last change. So there the missing history is an error.
  const history = await listRevisions(app, id).catch((error: unknown) => {
    if (number === undefined && (hasCode(error, 'FEATURE_UNAVAILABLE') || hasCode(error, 'UNIMPLEMENTED'))) return [];
    throw error;
  });
  const networks = await listNetworks(app);
  const target = number === undefined ? service.previous_spec : specOf(service, history, number);
  if (number !== undefined && target && isSameVersion(target, spec)) {
    app.io.out(`${ref}\n`);
    if (!options.quiet)
      app.io.err(`${spec.name} already has the version of revision ${number}. Nothing was changed.\n`);
    return exitCodes.done;
  }
  const request = { ref: id, version: version.index, rollback: true, ...(number && { to_revision: number }) };
  const answer = await unary(app.control, 'UpdateService', request, {
    isMade: (now) => sameSpec('UpdateService', now.spec, target),
    shownBy: `swarm service inspect ${spec.name}`,
  });
  app.io.out(`${ref}\n`);
  if (!options.quiet)
    app.io.err(asLines(rollbackLines({ from: spec, to: storedService(answer).spec, history, networks })));
  const hint = `swarm service ps ${spec.name}`;
  return converge(app, { services: [{ id, name: spec.name }], hint, rollback: true }, options);
}

function revisionNumber(value: string): number {
  if (/^[1-9]\d{0,14}$/.test(value.trim())) return Number(value);
  throw swarmError('INVALID_FIELD', { field: '--to', value, expected: 'a number that "swarm service history" lists' });
}

function specOf({ spec }: Service, history: readonly ServiceRevision[], number: number): ServiceSpec {
  const revision = history.find((each) => each.number === number);
  if (!revision) throw swarmError('SERVICE_REVISION_UNKNOWN', { name: spec.name, number });
  return restoredSpec(revision.spec, spec);
}
