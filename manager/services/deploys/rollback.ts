/** Creates the revision that automatically rolls back a failed deploy. Pure. */
import { SwarmError } from '../../../lib/errors.js';
import { rollbackTarget } from '../../../model/revision/stack-history.js';
import { withLoginOf } from '../../../model/revision/version.js';
import { modeOf } from '../../../model/service/mode.js';
import { dependentsFirst } from '../../../model/stack/dependency-order.js';
import { inDeployOrder } from '../../../model/stack/deploy-order.js';
import type { Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { checkNoOlderData } from '../../rules/directories/older-data.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { checkNetworksExist } from '../../rules/validate/attachments.js';
import { ofService } from '../../rules/validate/problem.js';
import { checkReferencesExist } from '../../rules/validate/references.js';
import { withFolders } from './folders.js';
import { contentOf, ended, revisionOf } from './revision.js';
import { loginOf, serviceOf, servicesOf } from './stack.js';
import { isChange, specOf } from './steps.js';
import { findRestoredValues } from './variables.js';

/**
 * `failed` is the stack's last revision, still with its registry logins. If the rollback is impossible, the returned
 * revision has already failed.
 */
export function rollbackOf(moment: Moment, failed: StackRevision): StackRevision {
  const { stack } = failed;
  const history = moment.view.stackRevisions.byStack(stack);
  const target = rollbackTarget(history);
  const wanted = target?.services ?? [];
  const live = servicesOf(moment.view, stack);
  // An update cannot change the mode, so a service with another mode is removed and created again.
  const isSame = (a: ServiceSpec, b: ServiceSpec): boolean => a.name === b.name && modeOf(a) === modeOf(b);
  const removed = dependentsFirst(live.filter((service) => !wanted.some((spec) => isSame(spec, service.spec))));
  const changed = wanted.map((spec) => {
    const current = live.find((service) => isSame(spec, service.spec)) ?? null;
    const pruned = failed.steps.find(({ service, removes }) => removes && service === spec.name);
    const replicas = current?.spec.mode.replicated?.replicas ?? pruned?.replicas;
    const isScaled = spec.mode.replicated && replicas !== undefined;
    return { current, spec: isScaled ? { ...spec, mode: { ...spec.mode, replicated: { replicas } } } : spec };
  });
  const blank = revisionOf(stack, failed.number + 1, {
    cause: 'rolled_back',
    restores: target?.number ?? 0,
    name: target?.name ?? '',
    deployed_values: findRestoredValues(history, target),
  });
  try {
    checkNoOlderData(
      moment,
      wanted,
      removed.map(({ spec }) => spec.name),
    );
    const content = contentOf({ removed, changed: inDeployOrder(changed) }, live, 'rolled_back');
    // The rollback is attributed to the user of the failed deploy, so it has the same restrictions (confinements).
    const confinements = { ...target?.confinements, ...failed.confinements };
    const revision = { ...blank, ...content, confinements, logins: failed.former_logins };
    checkObjectsExist(moment, revision);
    return withFolders(moment, revision, { target });
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return ended(moment, withFolders(moment, { ...blank, services: wanted }), {
      state: 'failed',
      message: error.message,
    });
  }
}

/** Throws if a service that the revision changes needs a secret, config or network that no longer exists. */
export function checkObjectsExist(moment: Moment, revision: StackRevision): void {
  const { view } = moment;
  for (const step of revision.steps) {
    const isNew = step.service_id === '';
    if (step.removes || !(isNew || isChange(moment, revision, step))) continue;
    const spec = specOf(revision, step);
    ofService(spec.name, () => {
      checkReferencesExist(view, { id: serviceOf(view, revision.stack, spec.name)?.id ?? '', spec });
      checkNetworksExist(view, spec);
    });
  }
}

/**
 * Returns the registry logins of `liveServices` that apply to the images of `target`. They are saved because a deploy
 * may remove or replace them.
 */
export function loginsFor(
  target: StackRevision | undefined,
  live: readonly Pick<Service, 'spec'>[],
): Record<string, string> {
  const entries = (target?.services ?? []).flatMap(({ name, task_template: earlier }) => {
    const present = live.find(({ spec }) => spec.name === name)?.spec.task_template;
    const login = present && loginOf({ task_template: withLoginOf(present, earlier) });
    return login ? [[name, login] as const] : [];
  });
  return Object.fromEntries(entries);
}
