/** Validates a user's request to promote a service's canaries, and returns its write. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTask } from '../../../model/revision/version.js';
import { awaitsPromotion, canaryPhase, isUp } from '../../../model/service/canary.js';
import { isWanted } from '../../../model/task/state.js';
import type { Promotion } from '../../../proto/gen/swarm/v1/Promotion.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { resolveService } from '../../rules/objects/resolve.js';
import { assertServiceVersion } from '../../rules/objects/versions.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { isLost } from '../../rules/tasks/task.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { promoted } from '../orchestrator/canary.js';

export function promotion({ view, now }: Moment, asked: Promotion): StoreChange {
  const service = resolveService(view, asked.ref);
  const { name } = service.spec;
  if (!awaitsPromotion(service)) throw swarmError('NO_CANARIES', { what: `service ${name}` });
  checkMeant(view, service, asked);
  if (!canTakeOver(view, service)) throw swarmError('CANARIES_NOT_UP', { name });
  return { action: 'update', kind: 'service', object: promoted(service, now) };
}

/** Throws unless the canaries run the version that the user means to promote. */
function checkMeant(view: StoreView, service: Service, { version = 0, revision, stack_revision }: Promotion): void {
  const { id, spec } = service;
  const check = (meant: string, kept: ServiceSpec | undefined): void => {
    if (!kept || !isSameTask(kept.task_template, spec.task_template))
      throw swarmError('OTHER_CANARIES', { name: spec.name, meant });
  };
  if (revision !== undefined) check(`revision ${revision}`, view.serviceRevisions.get(`${id}.${revision}`)?.spec);
  else if (stack_revision !== undefined) {
    const services = view.stackRevisions.get(`${spec.labels[STACK_LABEL]}.${stack_revision}`)?.services;
    check(
      `revision ${stack_revision} of its stack`,
      services?.find(({ name }) => name === spec.name),
    );
  } else assertServiceVersion(service, version);
}

/** Whether the canaries are serving. A service without tasks has no traffic to lose, so it may always be promoted. */
function canTakeOver(view: StoreView, service: Service): boolean {
  const wanted = [...view.tasks.byService(service.id)].filter(isWanted);
  if (wanted.length === 0) return true;
  const canaries = wanted.filter((task) => task.canary);
  const served = new Set(canaries.filter((task) => isUp(task) && !isLost(task, view)).map(({ slot }) => slot));
  return canaryPhase(service) === 'holding' && served.size > 0 && canaries.every(({ slot }) => served.has(slot));
}
