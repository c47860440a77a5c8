/**
 * Validates a user's request to promote a service's canaries, so that this version replaces the stable one. Returns the
 * write to the cluster store. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isAwaitingPromotion, getCanaryPhase, isTaskUp } from '../../../model/service/canary.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Promotion } from '../../../proto/gen/swarm/v1/Promotion.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { resolveService } from '../../rules/objects/resolve.js';
import { assertServiceVersion } from '../../rules/objects/versions.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { toPromoted } from '../orchestrator/canary.js';

export function planPromotion({ view, now }: StoreMoment, request: Promotion): StoreChange {
  const service = resolveService(view, request.ref);
  const { name } = service.spec;
  if (!isAwaitingPromotion(service)) throw swarmError('NO_CANARIES', { what: `service ${name}` });
  checkRequestedVersion(view, service, request);
  if (!canTakeOver(view, service)) throw swarmError('CANARIES_NOT_UP', { name });
  return { action: 'update', kind: 'service', object: toPromoted(service, now) };
}

/**
 * Throws unless the canaries run the version that the user means to promote. The request names it by a number in the
 * service's history (`revision`), a number in its stack's history (`stack_revision`), or the service's object version.
 */
function checkRequestedVersion(
  view: StoreView,
  service: Service,
  { version = 0, revision, stack_revision }: Promotion,
): void {
  const { id, spec } = service;
  const check = (meant: string, revisionSpec: ServiceSpec | undefined): void => {
    if (!revisionSpec || !isSameTaskTemplate(revisionSpec.task_template, spec.task_template))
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

/**
 * Whether the canaries are serving, and wait for their promotion (the phase `holding`). A service without tasks has no
 * traffic to lose, so it may always be promoted.
 */
function canTakeOver(view: StoreView, service: Service): boolean {
  const desired = [...view.tasks.byService(service.id)].filter(isDesiredToRun);
  if (desired.length === 0) return true;
  const canaries = desired.filter((task) => task.canary);
  const servingSlots = new Set(
    canaries.filter((task) => isTaskUp(task) && !isOnLostNode(task, view)).map(({ slot }) => slot),
  );
  return (
    getCanaryPhase(service) === 'holding' &&
    servingSlots.size > 0 &&
    canaries.every(({ slot }) => servingSlots.has(slot))
  );
}
